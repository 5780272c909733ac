# The variables and the command of a container, one a line, with $(NAME) replaced as a kubelet does.
def expand($variables): gsub("\\$\\((?<name>\\w+)\\)"; $variables[.name]);

{"metadata.name": $name, "metadata.namespace": $namespace} as $fields
| (reduce .env[] as $entry ({};
    . as $known | .[$entry.name] = ($entry.value // $fields[$entry.valueFrom.fieldRef.fieldPath] | expand($known))))
  as $variables
| ($variables | to_entries[] | "\(.key)=\(.value)"), (.command // $entrypoint)[], (.args[] | expand($variables))

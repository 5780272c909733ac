package io.mandate.cli.manual;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The script for bash, from version 3.2 on. It does not need the package bash-completion. */
final class BashCompletion {
    private static final String SCRIPT = """
            # Completion of mandate for bash, written by 'mandate completion bash'.
            _mandate() {
                local word=$2 previous=$3 options= line
                local before="mandate ${COMP_WORDS[*]:1:COMP_CWORD-1} "
                local -a offer=()
                # bash makes three words of --option=value.
                [[ $previous != = ]] || previous=${COMP_WORDS[COMP_CWORD-2]}
                case $before in
                *' -- ') offer=(-c) ;;
                *' -- '*) offer=(-f) ;;
            %s    esac
                [[ $word != -* ]] || offer=(-W "$options")
                [[ ${offer[0]} != -[fd] ]] || compopt -o filenames 2>/dev/null
                COMPREPLY=()
                while IFS= read -r line; do COMPREPLY+=("$line"); done < <(compgen "${offer[@]}" -- "$word")
            }
            complete -F _mandate mandate
            """;

    private BashCompletion() {}

    static String of(Topic root) {
        StringBuilder cases = new StringBuilder();
        // The first pattern that matches wins, so subcommands come before their command.
        root.all().forEach(command -> cases.insert(0, caseOf(command)));
        return SCRIPT.replace("%s", cases);
    }

    private static String caseOf(Topic command) {
        StringBuilder text = new StringBuilder("    '" + command.path(" ") + " '*)\n");
        text.append(command.options().stream()
                .flatMap(option -> Stream.of(option.names()))
                .collect(Collectors.joining(" ", "        options='", "'\n")));
        text.append("        case $previous in\n");
        command.options().stream()
                .filter(Topic::takesValue)
                .forEach(option -> text.append(offer(String.join(" | ", option.names()), Values.of(option))));
        String below = command.subcommands().stream().map(Topic::name).collect(Collectors.joining(" "));
        text.append(offer("*", below.isEmpty() ? Values.ofParameters(command) : new Values(Values.Kind.WORDS, below)));
        return text.append("        esac\n        ;;\n").toString();
    }

    private static String offer(String pattern, Values values) {
        String action = switch (values.kind()) {
            case NONE, PROGRAMS, WORDS -> "-W '" + values.words() + "'";
            case FILES -> "-f";
            case DIRECTORIES -> "-d";
        };
        return "        " + pattern + ") offer=(" + action + ") ;;\n";
    }
}

package io.mandate.cli.manual;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The script for zsh: a function for each command. It can be sourced, or be the file _mandate on the fpath. */
final class ZshCompletion {
    private static final String START = """
            #compdef mandate
            # Completion of mandate for zsh, written by 'mandate completion zsh'.

            # Offers subcommands, or passes on to the function of the one that is named.
            __mandate_below() {
                local next=$1_$words[2]
                shift
                local -a below=("$@")
                if (( CURRENT == 2 )); then
                    [[ $PREFIX != -* ]] || below=(--help --version)
                    _describe command below
                elif (( $+functions[$next] )); then
                    shift words
                    (( CURRENT-- ))
                    $next
                fi
            }
            """;

    private static final String END = """

            if [[ $zsh_eval_context[-1] == loadautofunc ]]; then
                _mandate "$@"
            else
                compdef _mandate mandate
            fi
            """;

    private ZshCompletion() {}

    static String of(Topic root) {
        return root.all().stream().map(ZshCompletion::function).collect(Collectors.joining("", START, END));
    }

    private static String function(Topic command) {
        String name = "_" + command.path("_");
        List<String> words = new ArrayList<>();
        if (command.subcommands().isEmpty()) {
            words.add("_arguments -S");
            for (OptionSpec option : command.options()) {
                Stream.of(option.names()).forEach(flag -> words.add(quoted(option(flag, option))));
            }
            for (PositionalParamSpec parameter : command.parameters()) {
                words.add(quoted((parameter.isMultiValue() ? "*::" : "") + value(parameter)));
            }
        } else {
            words.add("__mandate_below " + name);
            command.subcommands().forEach(below -> words.add(quoted(below.name() + ":" + below.summary())));
        }
        return "\n" + name + "() {\n    " + String.join(" \\\n        ", words) + "\n}\n";
    }

    private static String option(String flag, OptionSpec option) {
        String help = "[" + escaped(Topic.summary(option.description())) + "]";
        return (option.isMultiValue() ? "*" : "")
                + flag
                + (Topic.takesValue(option) ? "=" + help + value(option) : help);
    }

    private static String value(ArgSpec argument) {
        Values values = Values.of(argument);
        String action = switch (values.kind()) {
            case NONE -> " ";
            case WORDS -> "(" + values.words() + ")";
            case FILES -> "_files";
            case DIRECTORIES -> "_files -/";
            case PROGRAMS -> "_normal";
        };
        return ":" + escaped(argument.paramLabel()) + ":" + action;
    }

    private static String escaped(String text) {
        return text.replaceAll("[\\[\\]:\\\\]", "\\\\$0");
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}

package io.mandate.cli.manual;

import java.util.Locale;
import picocli.CommandLine.Model.ArgSpec;

/**
 * The completions that a shell can offer for the value of an option or a parameter.
 *
 * @param words the fixed choices, separated by spaces; empty unless the kind is {@link Kind#WORDS}
 */
record Values(Kind kind, String words) {
    enum Kind {
        NONE,
        WORDS,
        FILES,
        DIRECTORIES,
        PROGRAMS
    }

    /** Derives the completions from the argument's label, such as {@code FILE} or {@code new|existing}, or its type. */
    static Values of(ArgSpec argument) {
        String label = argument.paramLabel();
        // A label in capitals, such as N|AGE, lists placeholders and not literal choices.
        if (label.contains("|") && !label.matches("[A-Z|]+")) {
            return new Values(Kind.WORDS, label.replace('|', ' '));
        }
        if (argument.type().isEnum()) {
            return new Values(
                    Kind.WORDS,
                    String.join(" ", argument.completionCandidates()).toLowerCase(Locale.ROOT));
        }
        Kind kind = switch (label) {
            case "FILE" -> Kind.FILES;
            case "DIR" -> Kind.DIRECTORIES;
            case "COMMAND" -> Kind.PROGRAMS;
            default -> Kind.NONE;
        };
        return new Values(kind, "");
    }

    /** Returns the completions of the first parameter that has any. No command has two such parameters. */
    static Values ofParameters(Topic command) {
        return command.parameters().stream()
                .map(Values::of)
                .filter(values -> values.kind != Kind.NONE)
                .findFirst()
                .orElse(new Values(Kind.NONE, ""));
    }
}

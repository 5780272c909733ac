package io.mandate.cli.manual;

import java.util.Locale;
import picocli.CommandLine.Model.ArgSpec;

/**
 * What a shell can offer as the value of an option or a parameter.
 *
 * @param words with spaces between them; empty unless the kind is {@link Kind#WORDS}
 */
record Values(Kind kind, String words) {
    enum Kind {
        NONE,
        WORDS,
        FILES,
        DIRECTORIES,
        PROGRAMS
    }

    /** By its label, as {@code FILE} or {@code new|existing}, or by its type. */
    static Values of(ArgSpec argument) {
        String label = argument.paramLabel();
        // Capitals alone, as in N|AGE, stand for something else.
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

    /** The values of the first parameter that has any; no command has two such. */
    static Values ofParameters(Topic command) {
        return command.parameters().stream()
                .map(Values::of)
                .filter(values -> values.kind != Kind.NONE)
                .findFirst()
                .orElse(new Values(Kind.NONE, ""));
    }
}

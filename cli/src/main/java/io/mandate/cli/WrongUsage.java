package io.mandate.cli;

import io.mandate.cli.arguments.WrongValue;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Terminal;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports a command line that cannot be parsed. */
final class WrongUsage {
    private WrongUsage() {}

    static int explain(ParameterException wrong) {
        CommandLine command = wrong.getCommandLine();
        PrintWriter err = command.getErr();
        Optional<String> value = WrongValue.reason(wrong);
        // Prefer to report an unknown option or command: picocli would only name the next missing argument.
        Optional<String> unknown = unknownWord(command);
        err.println(Failures.prefix() + value.or(() -> unknown).orElse(String.valueOf(wrong.getMessage())));
        if (value.isEmpty() && unknown.isEmpty() && !command.getSubcommands().isEmpty()) {
            command.usage(err, Terminal.ERROR.hasColour() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF);
        } else if (value.isEmpty()) {
            err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
        }
        err.flush();
        return ExitCode.USAGE;
    }

    /** Returns picocli's suggestions as the end of a message, such as {@code "; did you mean 'get'?"}, or nothing. */
    static String hint(CommandLine command, String word) {
        List<String> similar = new UnmatchedArgumentException(command, List.of(word)).getSuggestions();
        return similar.isEmpty() ? "" : "; did you mean '" + String.join("' or '", similar) + "'?";
    }

    private static Optional<String> unknownWord(CommandLine command) {
        return command.getUnmatchedArguments().stream()
                .filter(word ->
                        word.startsWith("-") || !command.getSubcommands().isEmpty())
                .findFirst()
                // Cut an option at its equals sign, because the value may be a password.
                .map(word -> word.startsWith("-")
                        ? noOption(command, word.split("=", 2)[0])
                        : "there is no command '" + word + "'" + hint(command, word));
    }

    private static String noOption(CommandLine command, String word) {
        // picocli would suggest every option that begins with a single letter.
        String hint = word.length() > 2 ? hint(command, word) : "";
        boolean mayBeValue = hint.isEmpty()
                && !command.getCommandSpec().positionalParameters().isEmpty();
        return "there is no option '" + word + "'"
                + (mayBeValue ? "; put values that begin with a hyphen after --, behind all options" : hint);
    }
}

package io.mandate.cli;

import io.mandate.cli.arguments.Spelling;
import io.mandate.cli.arguments.WrongValue;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Terminal;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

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

    private static Optional<String> unknownWord(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        return command.getUnmatchedArguments().stream()
                .filter(word -> word.startsWith("-") || !spec.subcommands().isEmpty())
                .findFirst()
                // Cut an option at its equals sign, because the value may be a password.
                .map(word -> word.startsWith("-") ? noOption(word.split("=", 2)[0], spec) : noCommand(word, spec));
    }

    private static String noOption(String word, CommandSpec spec) {
        String hint = Spelling.hint(
                word,
                spec.options().stream()
                        .filter(option -> !option.hidden())
                        .map(OptionSpec::longestName)
                        .toList());
        return "there is no option '" + word + "'"
                + (hint.isEmpty() && !spec.positionalParameters().isEmpty()
                        ? "; put values that begin with a hyphen after --, behind all options"
                        : hint);
    }

    private static String noCommand(String word, CommandSpec spec) {
        Stream<String> commands = spec.subcommands().values().stream()
                .filter(below -> !below.getCommandSpec().usageMessage().hidden())
                .map(CommandLine::getCommandName);
        return "there is no command '" + word + "'"
                + Spelling.hint(
                        word,
                        Stream.concat(commands, Stream.of("--help", "--version"))
                                .toList());
    }
}

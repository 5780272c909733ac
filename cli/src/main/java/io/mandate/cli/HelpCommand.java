package io.mandate.cli;

import io.mandate.cli.arguments.Spelling;
import io.mandate.cli.exit.SettingException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate help}. It replaces picocli's help command, which cannot describe nested subcommands. */
@Command(
        name = "help",
        description = "Describe a command, as its --help does.",
        hidden = true,
        mixinStandardHelpOptions = true)
final class HelpCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "COMMAND", description = "For instance: put, or snapshot save.")
    private List<String> words = new ArrayList<>();

    @Override
    public void run() {
        CommandLine command = spec.root().commandLine();
        for (String word : words) {
            CommandLine below = command.getSubcommands().get(word);
            if (below == null) {
                List<String> known = command.getSubcommands().values().stream()
                        .filter(other -> !other.getCommandSpec().usageMessage().hidden())
                        .map(CommandLine::getCommandName)
                        .toList();
                throw new SettingException("'" + command.getCommandSpec().qualifiedName() + "' has no command '" + word
                        + "'" + Spelling.hint(word, known));
            }
            command = below;
        }
        command.usage(spec.commandLine().getOut(), spec.commandLine().getColorScheme());
    }
}

package io.mandate.cli;

import io.mandate.cli.exit.SettingException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate completion}. picocli writes one script, which serves both shells. */
@Command(
        name = "completion",
        description = "Print the script with which a shell completes commands and options.",
        footer = {
            "",
            "For instance:",
            "  eval \"$(mandate completion bash)\"   in .bashrc",
            "  source <(mandate completion zsh)    in .zshrc, after compinit"
        },
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "bash|zsh", description = "The shell.")
    private String shell;

    @Override
    public void run() {
        if (!List.of("bash", "zsh").contains(shell)) {
            throw new SettingException("there is no completion for '" + shell + "', only for bash and zsh; in fish,"
                    + " fish_update_completions reads the options from the manual pages");
        }
        CommandLine root = spec.root().commandLine();
        offerValues(root);
        PrintWriter out = spec.commandLine().getOut();
        // With that option, zsh would no longer complete the arguments of any alias of the user.
        out.print(
                AutoComplete.bash(root.getCommandName(), root).replaceFirst(" *#.*\n *setopt COMPLETE_ALIASES\n", ""));
        out.flush();
    }

    /** Tells picocli what the labels of options tell a reader: choices, as in {@code new|existing}, or a file. */
    private static void offerValues(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        for (OptionSpec option : List.copyOf(spec.options())) {
            String label = option.paramLabel();
            OptionSpec.Builder offered =
                    OptionSpec.builder(option.names()).paramLabel(label).hidden(option.hidden());
            // A label in capitals, such as N|AGE, lists placeholders.
            if (label.contains("|") && !label.matches("[A-Z|]+")) {
                offered.type(String.class).completionCandidates(List.of(label.split("\\|", -1)));
            } else if (label.equals("FILE") || label.equals("DIR")) {
                offered.type(Path.class);
            } else {
                continue;
            }
            spec.remove(option).addOption(offered.build());
        }
        command.getSubcommands().values().forEach(CompletionCommand::offerValues);
    }
}

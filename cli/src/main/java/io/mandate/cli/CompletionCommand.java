package io.mandate.cli;

import io.mandate.cli.exit.SettingException;
import java.io.PrintWriter;
import java.util.List;
import java.util.regex.Pattern;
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
    /**
     * Without the lines that mention {@code compgen -f} or {@code compopt}, the shell completes the names of files
     * itself. picocli's own way expands them, so a name such as {@code $(command)} would run. And with
     * {@code COMPLETE_ALIASES}, zsh would no longer complete the arguments of any alias of the user.
     */
    private static final Pattern UNWANTED_LINES = Pattern.compile("(?m)^.*(compgen -f|compopt|COMPLETE_ALIASES).*\n");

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
        out.print(UNWANTED_LINES
                .matcher(AutoComplete.bash(root.getCommandName(), root))
                .replaceAll(""));
        out.flush();
    }

    /** Tells picocli the choices that the labels of options tell a reader, as in {@code new|existing}. */
    private static void offerValues(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        for (OptionSpec option : List.copyOf(spec.options())) {
            String label = option.paramLabel();
            // A label in capitals, such as N|AGE, lists placeholders.
            if (label.contains("|") && !label.matches("[A-Z|]+")) {
                spec.remove(option)
                        .addOption(OptionSpec.builder(option.names())
                                .paramLabel(label)
                                .hidden(option.hidden())
                                .type(String.class)
                                .completionCandidates(List.of(label.split("\\|", -1)))
                                .build());
            }
        }
        command.getSubcommands().values().forEach(CompletionCommand::offerValues);
    }
}

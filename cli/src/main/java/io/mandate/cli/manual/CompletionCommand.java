package io.mandate.cli.manual;

import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate completion}. */
@Command(
        name = "completion",
        description = "Print the script with which a shell completes commands and options.",
        footer = {
            "",
            "For instance:",
            "  eval \"$(mandate completion bash)\"   in ~/.bashrc",
            "  source <(mandate completion zsh)    in ~/.zshrc, after compinit",
            "  mandate completion fish | source    in ~/.config/fish/config.fish"
        },
        mixinStandardHelpOptions = true)
public final class CompletionCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "bash|zsh|fish", description = "The shell.")
    private Shell shell;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        out.print(shell.script(new Topic(spec.root())));
        out.flush();
    }
}

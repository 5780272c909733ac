package io.mandate.cli.election;

import io.mandate.cli.drivers.FetchCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code mandate store}. */
@Command(
        name = "store",
        description = "Find out whether elections can use a store, or fetch its driver.",
        mixinStandardHelpOptions = true,
        subcommands = {StoreCheckCommand.class, FetchCommand.class})
public final class StoreCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Name what to do, as in: mandate store check ADDRESS");
    }
}

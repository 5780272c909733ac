package io.mandate.cli.guard;

import io.mandate.cli.exit.SettingException;
import io.mandate.election.guard.jdbc.GuardFunctions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mandate guard purge}. */
@Command(
        name = "purge",
        description = "Delete the expired fences of keyed locks from a database. Guards in Java do that themselves.",
        mixinStandardHelpOptions = true)
final class PurgeCommand implements Runnable {
    @Option(names = "--database", paramLabel = "URL", required = true, description = FunctionsCommand.DATABASE)
    private String database;

    @Option(names = "--schema", paramLabel = "NAME", description = FunctionsCommand.SCHEMA)
    private @Nullable String schema;

    @Override
    public void run() {
        try {
            if (schema == null) {
                GuardFunctions.purge(FunctionsCommand.open(database));
            } else {
                GuardFunctions.purge(FunctionsCommand.open(database), schema);
            }
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }
}

package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How long the store of an election may take to answer. */
final class RequestTimeout {
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "2s",
            description = "Timeout of one request to the store (${DEFAULT-VALUE}, or a third of the TTL if longer).")
    Duration duration;

    @Spec
    private CommandSpec spec;

    /** Makes the store's timeout grow with the TTL, unless the user has given {@code --timeout}. Returns the store. */
    <S extends LeaseStore> S appliedTo(S store) {
        if (spec.findOption("--timeout").originalStringValues().isEmpty()) {
            io.mandate.election.store.RequestTimeout.followTtl(store);
        }
        return store;
    }
}

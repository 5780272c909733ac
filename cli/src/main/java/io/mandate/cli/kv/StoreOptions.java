package io.mandate.cli.kv;

import io.mandate.cli.client.RequestOptions;
import io.mandate.cli.client.StoreClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that sends requests to one group of a store. */
final class StoreOptions extends RequestOptions {
    @Option(names = "--group", paramLabel = "N", description = "The Raft group, in a store with several (default: 0).")
    private @Nullable Integer group;

    StoreClient connect() {
        return connect(group);
    }
}

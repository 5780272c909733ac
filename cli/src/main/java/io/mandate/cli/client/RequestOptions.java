package io.mandate.cli.client;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.connect.EndpointOptions;
import io.mandate.cli.output.Output;
import io.mandate.store.etcd.EtcdOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every command that sends requests to a store. */
public class RequestOptions {
    /** The longest timeout that is accepted. A longer timeout is most likely a mistake. */
    private static final Duration TIMEOUT_MAX = Duration.ofHours(24);

    @Mixin
    private EndpointOptions endpoints;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "5s",
            description = "Timeout of one request over all endpoints that it tries (default: ${DEFAULT-VALUE}).")
    public Duration timeout;

    @Mixin
    public Output output;

    /** Connects to a group, or to group 0 if none is given. */
    public final StoreClient connect(@Nullable Integer group) {
        return new StoreClient(options(group), timeout);
    }

    /** Returns the connection options for a group, or for group 0 if none is given. May ask for a password. */
    public final EtcdOptions options(@Nullable Integer group) {
        Bounds.positive("--timeout", timeout, TIMEOUT_MAX);
        int number = group == null ? 0 : group;
        Bounds.within("--group", number, 0, EtcdOptions.GROUP_MAX);
        return endpoints.options().withGroup(number);
    }
}

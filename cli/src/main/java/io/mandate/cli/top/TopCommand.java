package io.mandate.cli.top;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.client.RequestOptions;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.cluster.MemberCommand;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Terminal;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.internal.Endpoint;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mandate top}. */
@Command(
        name = "top",
        description = {
            "Show what all nodes of a store do, live: requests, latency, disk, lag, leases, watchers, elections.",
            "",
            "On a terminal the table is redrawn until q or Ctrl-C. Elsewhere it is printed once,"
                    + " or --count times. The figures are from each node's /metrics, over the last interval."
        },
        footer = {
            "",
            "Columns:",
            "  WR/S, RD/S       writes that the node applied, and ranges that it read",
            "  P50, P99         milliseconds that the oldest write of a batch took",
            "  BATCH, FORCE     writes per fsync of the log, and its mean milliseconds",
            "  LAG              committed entries that the node has not applied",
            "  ELECT            elections, locks and partitions with a candidate",
            "  CHG              changes of the store's leader since the node's start",
            "",
            "Exit code 3 if a node in the last table does not answer or has no leader."
        },
        mixinStandardHelpOptions = true)
public final class TopCommand implements Callable<Integer> {
    /** The shortest interval. It is limited because each scrape costs a node some milliseconds. */
    private static final long INTERVAL_MILLIS_MIN = 100;

    @Spec
    private CommandSpec spec;

    @Mixin
    private RequestOptions store;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "1s",
            description = "The pause between two tables (${DEFAULT-VALUE}).")
    private Duration interval;

    @Option(names = "--count", paramLabel = "N", description = "End after so many tables; 0: never.")
    private @Nullable Long count;

    @Option(
            names = "--only-endpoints",
            description = "Show the given endpoints, and not the members at the URLs that they advertise.")
    private boolean onlyEndpoints;

    @Override
    public Integer call() throws InterruptedException {
        Bounds.atLeast("--interval in milliseconds", interval.toMillis(), INTERVAL_MILLIS_MIN);
        boolean live = store.output.isTable() && Terminal.OUTPUT.isPresent();
        long tables = Bounds.atLeast("--count", Objects.requireNonNullElse(count, live ? 0L : 1L), 0);
        EtcdOptions options = store.options(null);
        try (StoreClient client = new StoreClient(options, store.timeout);
                Sampler sampler = new Sampler(
                        () -> onlyEndpoints ? endpoints(options) : members(client),
                        new MetricsReader(options.security(), store.timeout));
                Screen screen = new Screen(spec.commandLine().getOut())) {
            sampler.sample(store.timeout);
            if (live) {
                screen.open();
            }
            return show(sampler, screen, live, tables == 0 ? Long.MAX_VALUE : tables);
        }
    }

    private int show(Sampler sampler, Screen screen, boolean live, long tables) throws InterruptedException {
        boolean well = true;
        for (long shown = 0; shown < tables && !store.output.isClosed() && !screen.awaitQuit(interval); shown++) {
            Frame frame = sampler.sample(live ? Screen.SAMPLE_TIMEOUT : store.timeout);
            if (live) {
                screen.draw(frame);
            } else {
                store.output.print(frame.fields(), () -> frame.lines(Integer.MAX_VALUE));
            }
            well = frame.isWell();
        }
        return well ? ExitCode.OK : ExitCode.FAILED;
    }

    private static List<Target> endpoints(EtcdOptions options) {
        return Endpoint.parseAll(options.endpoints()).stream()
                .map(endpoint -> new Target(endpoint.hostAndPort(), "", List.of(endpoint.toString())))
                .toList();
    }

    /**
     * Lists the members from one member's local copy, which needs no leader. The figures matter most when there is
     * none.
     */
    private static List<Target> members(StoreClient client) {
        return client
                .readLocally(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .map(member -> new Target(
                        MemberCommand.nameInCluster(member),
                        Long.toHexString(member.getID()),
                        member.getClientURLsList()))
                .sorted(Comparator.comparing(Target::name))
                .toList();
    }
}

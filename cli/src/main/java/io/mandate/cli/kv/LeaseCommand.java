package io.mandate.cli.kv;

import static io.mandate.etcdapi.MandateMetadata.TTL_MILLIS;

import io.grpc.Metadata;
import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.client.HexId;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Table;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrantResponse;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate lease}. */
@Command(
        name = "lease",
        description = "Leases: keys attached to a lease are deleted when it ends.",
        mixinStandardHelpOptions = true,
        addMethodSubcommands = false,
        synopsisSubcommandLabel = "COMMAND")
public final class LeaseCommand implements Runnable {

    /** The shortest TTL that Mandate grants. */
    private static final long TTL_MILLIS_MIN = 100;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Name a command: mandate lease grant | keep-alive | ttl | revoke | list");
    }

    /** Requests a TTL in milliseconds: Mandate's extension, which etcd ignores. */
    private static Metadata ttlMillis(long ttlMillis) {
        Metadata metadata = new Metadata();
        metadata.put(TTL_MILLIS, Long.toString(ttlMillis));
        return metadata;
    }

    private static Fields fields(long leaseId, long ttlMillis) {
        return new Fields().with("lease", Long.toHexString(leaseId)).with("ttlMillis", ttlMillis);
    }

    private static void print(Output output, long leaseId, String rest, long ttlMillis) {
        output.print(fields(leaseId, ttlMillis), "lease " + Long.toHexString(leaseId) + " " + rest);
    }

    @Command(name = "grant", description = "Create a lease.", mixinStandardHelpOptions = true)
    int grant(
            @Mixin StoreOptions store,
            @Parameters(
                            paramLabel = "TTL",
                            converter = DurationConverter.class,
                            description = "TTL, at least 100ms. On etcd, whole seconds only.")
                    Duration ttl) {
        Bounds.atLeast("TTL in milliseconds", ttl.toMillis(), TTL_MILLIS_MIN);
        try (StoreClient client = store.connect()) {
            LeaseGrantResponse answer = client.write(
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder()
                            .setTTL((ttl.toMillis() + 999) / 1000)
                            .build(),
                    ttlMillis(ttl.toMillis()));
            print(store.output, answer.getID(), "granted for " + ttl.toMillis() + " ms", ttl.toMillis());
            return ExitCode.OK;
        }
    }

    @Command(name = "keep-alive", description = "Renew a lease until interrupted.", mixinStandardHelpOptions = true)
    int keepAlive(
            @Mixin StoreOptions store,
            @Parameters(paramLabel = "ID", converter = HexId.Lease.class, description = "The lease, in hexadecimal.")
                    long leaseId,
            @Option(names = "--once", description = "Renew it once.") boolean once)
            throws InterruptedException {

        try (StoreClient client = store.connect()) {
            while (true) {
                long ttlSeconds = client.read(
                                StoreClient.RENEWAL,
                                LeaseKeepAliveRequest.newBuilder()
                                        .setID(leaseId)
                                        .build())
                        .getTTL();
                if (ttlSeconds <= 0) {
                    print(store.output, leaseId, "does not exist or has expired", 0);
                    return ExitCode.NO;
                }
                print(store.output, leaseId, "renewed for " + ttlSeconds + " s", ttlSeconds * 1000);
                if (once) {
                    return ExitCode.OK;
                }
                TimeUnit.MILLISECONDS.sleep(Math.max(100, ttlSeconds * 1000 / 3));
            }
        }
    }

    @Command(
            name = "ttl",
            description = "Print a lease's remaining time and its keys.",
            mixinStandardHelpOptions = true)
    int timeToLive(
            @Mixin StoreOptions store,
            @Parameters(paramLabel = "ID", converter = HexId.Lease.class, description = "The lease, in hexadecimal.")
                    long leaseId) {
        try (StoreClient client = store.connect()) {
            LeaseTimeToLiveResponse answer = client.read(
                    LeaseGrpc.getLeaseTimeToLiveMethod(),
                    LeaseTimeToLiveRequest.newBuilder()
                            .setID(leaseId)
                            .setKeys(true)
                            .build());
            List<String> keys =
                    answer.getKeysList().stream().map(Fields::printable).toList();
            String state = answer.getTTL() < 0
                    ? "does not exist or has expired"
                    : "has " + answer.getTTL() + " s of " + answer.getGrantedTTL() + " s, keys " + keys;
            store.output.print(
                    fields(leaseId, Math.max(0, answer.getTTL()) * 1000).with("keys", keys),
                    "lease " + Long.toHexString(leaseId) + " " + state);
            return answer.getTTL() < 0 ? ExitCode.NO : ExitCode.OK;
        }
    }

    @Command(name = "revoke", description = "End a lease now and delete its keys.", mixinStandardHelpOptions = true)
    int revoke(
            @Mixin StoreOptions store,
            @Parameters(paramLabel = "ID", converter = HexId.Lease.class, description = "The lease, in hexadecimal.")
                    long leaseId) {
        try (StoreClient client = store.connect()) {
            client.write(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(leaseId).build());
            print(store.output, leaseId, "revoked", 0);
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "List all leases.", mixinStandardHelpOptions = true)
    int list(@Mixin StoreOptions store) {

        try (StoreClient client = store.connect()) {
            List<String> ids = client
                    .read(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesList()
                    .stream()
                    .map(lease -> Long.toHexString(lease.getID()))
                    .toList();
            store.output.print(
                    ids.stream().map(id -> new Fields().with("lease", id)).toList(),
                    () -> Table.lines(
                            List.of("LEASE"), ids.stream().map(List::of).toList()));
            return ExitCode.OK;
        }
    }
}

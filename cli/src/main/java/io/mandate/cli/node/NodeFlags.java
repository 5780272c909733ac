package io.mandate.cli.node;

import io.mandate.cli.support.Bounds;
import io.mandate.cli.support.DurationConverter;
import io.mandate.cli.support.SettingException;
import io.mandate.server.AutoCompaction;
import io.mandate.server.InitialCluster;
import io.mandate.server.NodeOptions;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.RaftSettings;
import io.mandate.store.etcd.Endpoint;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A node's settings under etcd's names. A default that is not given here is that of {@link NodeOptions}, which also
 * checks the bounds.
 */
final class NodeFlags {
    static final NodeOptions DEFAULTS =
            NodeOptions.builder("default", Path.of("default.mandate")).build();

    private static final Logger LOG = LoggerFactory.getLogger(NodeFlags.class);

    @Option(
            names = "--listen-client-urls",
            split = ",",
            paramLabel = "URL",
            defaultValue = "http://localhost:2379",
            description = "URLs to listen on for clients (${DEFAULT-VALUE}).")
    List<String> listenClientUrls;

    @Option(
            names = "--advertise-client-urls",
            split = ",",
            paramLabel = "URL",
            description = "URLs of this node that are listed to clients (the listen client URLs).")
    @Nullable
    List<String> advertiseClientUrls;

    @Option(
            names = "--listen-peer-urls",
            split = ",",
            paramLabel = "URL",
            defaultValue = "http://localhost:2380",
            description = "URL to listen on for the other nodes (${DEFAULT-VALUE}).")
    List<String> listenPeerUrls;

    @Option(
            names = "--initial-cluster-state",
            paramLabel = "new|existing",
            defaultValue = "new",
            description =
                    "'existing' lets a node with an empty data directory join a running cluster: one that was added,"
                            + " or that lost its disk (${DEFAULT-VALUE}).")
    String initialClusterState;

    /** Machines that are switched on together start their nodes within a minute. */
    @Option(
            names = "--initial-cluster-wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long a new cluster waits for all nodes of --initial-cluster, before a majority of them"
                    + " begins it; 0s for not at all (1m).")
    Duration initialClusterWait = Duration.ofMinutes(1);

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Number of Raft groups, each a keyspace with its own leader, 1 to 64; the same on every node,"
                    + " and fixed when the cluster is bootstrapped (${DEFAULT-VALUE}).")
    long groups = DEFAULTS.raft().groups();

    @Option(
            names = "--heartbeat-interval",
            paramLabel = "MS",
            description = "Interval of a leader's heartbeats in milliseconds (a quarter of --election-timeout).")
    @Nullable
    Long heartbeatMillis;

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            description = "Milliseconds without a heartbeat after which a node starts an election (${DEFAULT-VALUE}).")
    long electionTimeoutMillis = DEFAULTS.raft().electionTimeoutMillis();

    @Option(
            names = "--snapshot-count",
            paramLabel = "N",
            description = "Number of small commands between two snapshots of a group (${DEFAULT-VALUE}).")
    long snapshotCount = DEFAULTS.raft().snapshotCount();

    @Option(
            names = "--quota-backend-bytes",
            paramLabel = "BYTES",
            defaultValue = "0",
            description = "Size of the data above which writes are refused (0, which means 2 GiB). It is never more "
                    + "than half of the JVM's heap.")
    long quotaBytes;

    @Option(
            names = "--max-request-bytes",
            paramLabel = "BYTES",
            description = "Size of the largest request accepted (${DEFAULT-VALUE}).")
    long requestBytesMax = DEFAULTS.raft().requestBytesMax();

    @Option(
            names = "--max-txn-ops",
            paramLabel = "N",
            description = "Maximum number of operations in a transaction (${DEFAULT-VALUE}).")
    long transactionOperationsMax = DEFAULTS.api().transactionOperationsMax();

    @Option(
            names = "--auto-compaction-mode",
            paramLabel = "periodic|revision",
            defaultValue = "periodic",
            description = "Whether the retention is a duration or a number of revisions (${DEFAULT-VALUE}).")
    String autoCompactionMode;

    @Option(
            names = "--auto-compaction-retention",
            paramLabel = "N",
            defaultValue = "0",
            description = "History to keep: a duration (a number without a unit means hours), or a number of revisions;"
                    + " 0 keeps everything (${DEFAULT-VALUE}).")
    String autoCompactionRetention;

    @Option(
            names = "--experimental-watch-progress-notify-interval",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Interval of progress notifications to idle watchers that request them (10m).")
    Duration watchProgressInterval = DEFAULTS.watches().progressInterval();

    @Option(
            names = "--cors",
            paramLabel = "ORIGIN",
            split = ",",
            defaultValue = "*",
            description = "Origins whose pages may call the JSON gateway (${DEFAULT-VALUE}).")
    List<String> corsOrigins;

    @Option(
            names = "--force-new-cluster",
            description = "Become the only member of a new cluster, after the majority is lost for good.")
    boolean forceNewCluster;

    @Mixin
    MemberFlags member;

    @Mixin
    TlsFlags tls;

    @Mixin
    AuthFlags auth;

    @Mixin
    BackupFlags backup;

    NodeOptions toOptions() {
        try {
            URI listenPeerUrl = onlyOne("--listen-peer-urls", listenPeerUrls);
            InitialCluster cluster = member.toCluster(listenPeerUrl);
            return NodeOptions.builder(cluster.name(), member.dataDirectory())
                    .listenClientUrls(urls("--listen-client-urls", listenClientUrls))
                    .advertiseClientUrls(
                            advertiseClientUrls == null
                                    ? List.of()
                                    : urls("--advertise-client-urls", advertiseClientUrls))
                    .listenPeerUrl(listenPeerUrl)
                    .initialCluster(cluster.peerUrls())
                    .joinExisting(oneOf("--initial-cluster-state", initialClusterState, "new", "existing") == 1)
                    .initialClusterWait(initialClusterWait)
                    .clusterToken(cluster.token())
                    .raft(raft())
                    .api(new EtcdApiOptions(quotaBytes(), (int)
                            Bounds.within("--max-txn-ops", transactionOperationsMax, 1, Integer.MAX_VALUE)))
                    .watches(DEFAULTS.watches()
                            .withProgressInterval(Duration.ofMillis(Bounds.atLeast(
                                    "--experimental-watch-progress-notify-interval (in ms)",
                                    watchProgressInterval.toMillis(),
                                    100))))
                    .autoCompaction(autoCompaction())
                    .clientTls(tls.forClients())
                    .peerTls(tls.forPeers())
                    .auth(auth.toOptions(tls.certificateUsers))
                    .corsOrigins(Set.copyOf(corsOrigins))
                    .backups(backup.toSchedule())
                    .forceNewCluster(forceNewCluster)
                    .build();
        } catch (IllegalArgumentException wrong) {
            throw new SettingException(String.valueOf(wrong.getMessage()));
        }
    }

    private RaftSettings raft() {
        int groupCount = (int) Bounds.within("--groups", groups, 1, RaftSettings.GROUPS_MAX);
        Bounds.within(
                "--election-timeout",
                electionTimeoutMillis,
                RaftSettings.HEARTBEATS_MIN * RaftSettings.HEARTBEAT_MILLIS_MIN,
                RaftSettings.ELECTION_TIMEOUT_MILLIS_MAX);
        long heartbeat =
                heartbeatMillis == null ? RaftSettings.defaultHeartbeatMillis(electionTimeoutMillis) : heartbeatMillis;
        long heartbeatMax = electionTimeoutMillis / RaftSettings.HEARTBEATS_MIN;
        if (heartbeat < RaftSettings.HEARTBEAT_MILLIS_MIN || heartbeat > heartbeatMax) {
            throw new SettingException("--heartbeat-interval " + heartbeat + " must be "
                    + RaftSettings.HEARTBEAT_MILLIS_MIN + " to " + heartbeatMax + ", because --election-timeout "
                    + electionTimeoutMillis + " must be at least " + RaftSettings.HEARTBEATS_MIN
                    + " heartbeat intervals");
        }
        return new RaftSettings(
                groupCount,
                heartbeat,
                electionTimeoutMillis,
                Bounds.atLeast("--snapshot-count", snapshotCount, 1),
                (int) Bounds.within(
                        "--max-request-bytes",
                        requestBytesMax,
                        RaftSettings.REQUEST_BYTES_LEAST,
                        RaftSettings.REQUEST_BYTES_LIMIT));
    }

    private long quotaBytes() {
        if (quotaBytes != 0 && quotaBytes < groups) {
            throw new SettingException("--quota-backend-bytes " + quotaBytes + " must be " + groups
                    + " or more, or 0 for the default of " + DEFAULTS.api().quotaBytes());
        }
        return quotaBytes(quotaBytes, Runtime.getRuntime().maxMemory());
    }

    /** The data are in memory, so a larger quota would end in the loss of the node instead of a refused write. */
    static long quotaBytes(long wantedBytes, long heapBytes) {
        long fittingBytes = MemoryBudget.ofHeap(heapBytes).bytes(Share.DATA);
        if (wantedBytes > fittingBytes) {
            LOG.warn(
                    "quota-lowered wanted={} quota={} cause=\"the data are in memory, and the heap has {} MB:"
                            + " MANDATE_JAVA_OPTS=-Xmx{}m allows so much\"",
                    wantedBytes,
                    fittingBytes,
                    heapBytes >> 20,
                    MemoryBudget.heapMegabytesFor(wantedBytes));
        }
        return Math.min(fittingBytes, wantedBytes == 0 ? DEFAULTS.api().quotaBytes() : wantedBytes);
    }

    private AutoCompaction autoCompaction() {
        boolean byRevision = oneOf("--auto-compaction-mode", autoCompactionMode, "periodic", "revision") == 1;
        boolean bareNumber = autoCompactionRetention.matches("\\d{1,12}");
        if (byRevision) {
            if (!bareNumber) {
                throw new SettingException("--auto-compaction-retention '" + autoCompactionRetention
                        + "' must be a number of revisions with --auto-compaction-mode revision");
            }
            long revisions = Long.parseLong(autoCompactionRetention);
            return revisions == 0 ? AutoCompaction.OFF : new AutoCompaction.ByRevision(revisions);
        }
        Duration retention;
        try {
            retention = DurationConverter.parse(bareNumber ? autoCompactionRetention + "h" : autoCompactionRetention);
        } catch (IllegalArgumentException unreadable) {
            throw new SettingException("--auto-compaction-retention: " + unreadable.getMessage());
        }
        return retention.isZero() ? AutoCompaction.OFF : new AutoCompaction.Periodic(retention);
    }

    private static int oneOf(String flag, String value, String... allowed) {
        int index = List.of(allowed).indexOf(value);
        if (index < 0) {
            throw new SettingException(flag + " '" + value + "' must be one of " + String.join(", ", allowed));
        }
        return index;
    }

    static URI onlyOne(String flag, List<String> values) {
        List<URI> urls = urls(flag, values);
        if (urls.size() != 1) {
            throw new SettingException(flag + " has " + urls.size() + " URLs: Mandate takes one peer URL per node");
        }
        return urls.get(0);
    }

    /** In the forms in which clients name endpoints too. */
    private static List<URI> urls(String flag, List<String> values) {
        List<Endpoint> endpoints;
        try {
            endpoints = Endpoint.parseAll(values);
        } catch (IllegalArgumentException refused) {
            throw new SettingException(flag + ": " + refused.getMessage());
        }

        return endpoints.stream()
                .map(endpoint -> URI.create(endpoint.toString()))
                .toList();
    }
}

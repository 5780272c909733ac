package io.mandate.cli.node;

import static java.util.Objects.requireNonNull;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.arguments.SizeConverter;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.AutoCompaction;
import io.mandate.server.NodeOptions;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.tls.TlsOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A node's settings under etcd's names. A default that is not given here comes from {@link NodeOptions}, which also
 * checks the bounds.
 */
final class NodeFlags {
    static final NodeOptions DEFAULTS =
            NodeOptions.builder("default", Path.of("default.mandate")).build();

    static final String MEANS_DEFAULT = "in etcd it means the default";

    private static final long PROGRESS_MILLIS_MIN = 100;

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
            description = "URL to listen on for the other nodes; of several, the advertised one (${DEFAULT-VALUE}).")
    List<String> listenPeerUrls;

    @Option(
            names = "--listen-client-http-urls",
            split = ",",
            paramLabel = "URL",
            description = "Further URLs to listen on for clients, which are not advertised.")
    List<String> listenClientHttpUrls = new ArrayList<>();

    @Option(
            names = "--listen-metrics-urls",
            split = ",",
            paramLabel = "URL",
            description = "URLs that serve only /metrics, /health, /livez and /readyz.")
    List<String> listenMetricsUrls = new ArrayList<>();

    /** The detail of the metrics. As in etcd, any value other than "extensive" means "basic". */
    @Option(
            names = "--metrics",
            paramLabel = "basic|extensive",
            description = "'extensive' adds the durations of calls to /metrics (${DEFAULT-VALUE}).")
    String metrics = "basic";

    @Option(
            names = "--initial-cluster-state",
            paramLabel = "new|existing",
            defaultValue = "new",
            description =
                    "'existing' lets a node with an empty data directory join a running cluster: one that was added,"
                            + " or that lost its disk (${DEFAULT-VALUE}).")
    String initialClusterState;

    /** The default is a minute, because machines that are switched on together start their nodes within that time. */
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
            converter = DurationConverter.Millis.class,
            description = "Interval of a leader's heartbeats in milliseconds (a quarter of --election-timeout).")
    @Nullable
    Long heartbeatMillis;

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            converter = DurationConverter.Millis.class,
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
            converter = SizeConverter.class,
            defaultValue = "0",
            description = "Size of the data above which writes are refused (0, which means 2 GiB). It is never more "
                    + "than half of the JVM's heap.")
    long quotaBytes;

    @Option(
            names = "--max-request-bytes",
            paramLabel = "BYTES",
            converter = SizeConverter.class,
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
            description = "History to keep: a duration (a number without a unit means hours), or a number of revisions;"
                    + " 0 keeps everything (as much as the quota holds).")
    String autoCompactionRetention = "";

    @Option(
            names = {"--watch-progress-notify-interval", "--experimental-watch-progress-notify-interval"},
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Interval of progress notifications to idle watchers that request them (10m).")
    Duration watchProgressInterval = DEFAULTS.watches().progressInterval();

    @Option(
            names = "--cors",
            paramLabel = "ORIGIN",
            split = ",",
            description = "Origins whose pages may call the JSON gateway, or * for all (none).")
    List<String> corsOrigins = new ArrayList<>();

    @Option(
            names = "--enable-grpc-gateway",
            description = "With =false, serve no JSON gateway; the node's console then shows nothing (true).")
    boolean jsonGateway = true;

    @Option(
            names = "--force-new-cluster",
            description = "Become the only member of a new cluster, after the majority is lost for good.")
    boolean forceNewCluster;

    @Option(
            names = "--give-up-members",
            split = ",",
            paramLabel = "ID",
            description = "Members whose disks are lost for good, if the warning no-leader says that an election waits"
                    + " for them. A write that only they have is lost.")
    List<String> givenUpMembers = new ArrayList<>();

    @Mixin
    MemberFlags member;

    @Mixin
    TlsFlags tls;

    @Mixin
    AuthFlags auth;

    @Mixin
    BackupFlags backup;

    /**
     * Converts the flags to options; null if {@code findings} has a fault afterwards. Each part is checked, even if
     * other parts are wrong.
     */
    @Nullable
    NodeOptions toOptions(Findings findings) {
        URI listenPeerUrl = findings.attempt(() -> listenPeerUrl(findings));
        InitialCluster cluster = findings.attempt(() -> member.toCluster(listenPeerUrl));
        Path dataDirectory = findings.attempt(member::dataDirectory);
        NodeOptions.Builder builder =
                NodeOptions.builder(member.name, dataDirectory == null ? DEFAULTS.dataDirectory() : dataDirectory);
        UnaryOperator<NodeOptions.Builder> clientPort = clientPort(findings);
        UnaryOperator<NodeOptions.Builder> peerPort = peerPort(listenPeerUrl, cluster, findings);
        List<Supplier<NodeOptions.Builder>> parts = List.of(
                () -> builder.extensiveMetrics(metrics.equals("extensive")),
                () -> builder.joinExisting(
                        oneOf("--initial-cluster-state", initialClusterState, "new", "existing") == 1),
                () -> builder.givenUpMembers(
                        givenUpMembers.stream().map(NodeFlags::memberId).collect(Collectors.toSet())),
                () -> builder.raft(raft(findings)),
                () -> builder.api(new EtcdApiOptions(
                        findings.attemptOr(DEFAULTS.api().quotaBytes(), () -> quotaBytes(findings)),
                        (int) Bounds.within("--max-txn-ops", transactionOperationsMax, 1, Integer.MAX_VALUE))),
                () -> builder.watches(DEFAULTS.watches().withProgressInterval(progressInterval(findings))),
                () -> builder.autoCompaction(autoCompaction(findings)),
                () -> builder.auth(auth.toOptions(tls.certificateUsers, findings)),
                () -> builder.backups(backup.toSchedule()));
        tls.noteUnused(findings);
        parts.forEach(part -> findings.attemptOr(builder, part));
        builder.initialClusterWait(initialClusterWait)
                .corsOrigins(Set.copyOf(corsOrigins))
                .jsonGateway(jsonGateway)
                .forceNewCluster(forceNewCluster);
        NodeOptions options = findings.attempt(peerPort.apply(clientPort.apply(builder))::build);
        return findings.hasFault() ? null : options;
    }

    /** Returns a step that sets the URLs and TLS for clients on a builder. It sets nothing if they are invalid. */
    private UnaryOperator<NodeOptions.Builder> clientPort(Findings findings) {
        int faults = findings.faultCount();
        List<URI> urls = toListenOn("--listen-client-urls", listenClientUrls, findings);
        List<URI> further = toListenOn("--listen-client-http-urls", listenClientHttpUrls, findings);
        List<URI> metrics = toListenOn("--listen-metrics-urls", listenMetricsUrls, findings);
        List<URI> all =
                Stream.concat(urls.stream(), further.stream()).distinct().toList();
        TlsOptions security = findings.attempt(() -> tls.forClients(all, findings));
        boolean isSound = findings.faultCount() == faults;
        List<String> given = advertiseClientUrls;
        List<URI> advertised =
                given == null ? urls : findings.attemptOr(urls, () -> FlagUrls.of("--advertise-client-urls", given));
        UnaryOperator<NodeOptions.Builder> port = builder -> builder.listenClientUrls(all)
                .advertiseClientUrls(advertised)
                .listenMetricsUrls(metrics)
                .clientTls(security);
        return isSound ? checkedAlone(port, findings) : UnaryOperator.identity();
    }

    private static List<URI> toListenOn(String flag, List<String> values, Findings findings) {
        return findings.attemptOr(List.of(), () -> FlagUrls.toListenOn(flag, values));
    }

    /**
     * Returns a step that sets the cluster, the peer URL and the peer TLS on a builder. It leaves out what is invalid.
     */
    private UnaryOperator<NodeOptions.Builder> peerPort(
            @Nullable URI listen, @Nullable InitialCluster cluster, Findings findings) {
        int faults = findings.faultCount();
        TlsOptions security = findings.attempt(() -> tls.forPeers(listen, findings));
        if (listen == null || findings.faultCount() > faults) {
            return UnaryOperator.identity();
        }
        UnaryOperator<NodeOptions.Builder> port =
                builder -> builder.listenPeerUrl(listen).peerTls(security);
        if (cluster == null) {
            return checkedAlone(port, findings);
        }
        member.noteFurtherUrls(findings);
        return checkedAlone(
                builder ->
                        port.apply(builder).initialCluster(cluster.peerUrls()).clusterToken(cluster.token()),
                findings);
    }

    /**
     * Tries a port's settings on a builder that otherwise has defaults. Returns the step if they are valid; otherwise
     * records the fault and returns a step that does nothing. Each port is tried alone, because {@link NodeOptions}
     * reports only its first fault.
     */
    private UnaryOperator<NodeOptions.Builder> checkedAlone(
            UnaryOperator<NodeOptions.Builder> port, Findings findings) {
        return findings.attempt(port.apply(NodeOptions.builder(member.name, DEFAULTS.dataDirectory()))::build) == null
                ? UnaryOperator.identity()
                : port;
    }

    boolean holds(EtcdFlag.Unless condition) {
        return switch (condition) {
            case NEVER -> false;
            case MEMBERS_KNOWN -> member.knowsMembers();
            case ONLY_TLS ->
                Stream.concat(listenClientUrls.stream(), listenClientHttpUrls.stream())
                        .allMatch(url -> url.matches("(?i)(https|unixs)://.*"));
        };
    }

    private static long memberId(String text) {
        try {
            return Long.parseUnsignedLong(text.strip(), 16);
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException(
                    "--give-up-members '" + text + "' is no member id: write up to 16 hexadecimal digits, as the"
                            + " warning no-leader prints them",
                    malformed);
        }
    }

    /** Reads the certificate and key files that the settings name, and returns the errors of each file. */
    List<String> faultsOfFiles() {
        return Stream.concat(tls.faultsOfFiles(), auth.faultsOfFiles())
                .distinct()
                .toList();
    }

    /**
     * Returns the cluster for a node that is not being started, as in a restore. The listen URL is used only if no
     * other setting gives the node's peer URL.
     */
    InitialCluster toStoppedCluster() {
        boolean isNamed = member.initialCluster != null || member.initialAdvertisePeerUrls != null;
        return member.toCluster(isNamed ? null : listenPeerUrl(new Findings()));
    }

    /**
     * Chooses the one URL of {@code --listen-peer-urls} to listen on. Members connect to the advertised URL only, so a
     * node needs no other.
     */
    private URI listenPeerUrl(Findings findings) {
        String flag = "--listen-peer-urls";
        List<URI> given = FlagUrls.toListenOn(flag, listenPeerUrls);
        List<URI> urls = FlagUrls.forPeers(flag, given);
        if (given.size() == 1) {
            return urls.getFirst();
        }
        URI advertised = requireNonNull(member.toCluster(null).peerUrls().get(member.name));
        boolean isAdvertised = member.initialCluster != null || member.initialAdvertisePeerUrls != null;
        URI used = isAdvertised || urls.contains(advertised)
                ? PeerUrls.reached(urls, advertised)
                : PeerUrls.preferred(urls);
        findings.ignored("each " + flag + " but " + used, "members connect to that URL only", false);
        return used;
    }

    private RaftSettings raft(Findings findings) {
        RaftSettings usual = DEFAULTS.raft();
        long groupCount = findings.attemptOr(1L, () -> Bounds.within("--groups", groups, 1, RaftSettings.GROUPS_MAX));
        long commands = snapshotCount == 0
                ? findings.replaced("--snapshot-count", 0, usual.snapshotCount(), MEANS_DEFAULT)
                : findings.attemptOr(1L, () -> Bounds.atLeast("--snapshot-count", snapshotCount, 1));
        long requestBytes = requestBytesMax > RaftSettings.REQUEST_BYTES_LIMIT
                ? findings.replaced(
                        "--max-request-bytes",
                        requestBytesMax,
                        (long) RaftSettings.REQUEST_BYTES_LIMIT,
                        "no message between nodes is that large")
                : findings.attemptOr(
                        (long) usual.requestBytesMax(),
                        () -> Bounds.within(
                                "--max-request-bytes",
                                requestBytesMax,
                                RaftSettings.REQUEST_BYTES_LEAST,
                                RaftSettings.REQUEST_BYTES_LIMIT));
        return new RaftSettings(
                (int) groupCount, heartbeatMillis(findings), electionTimeoutMillis, commands, (int) requestBytes);
    }

    private long heartbeatMillis(Findings findings) {
        long least = RaftSettings.HEARTBEAT_MILLIS_MIN;
        Bounds.within(
                "--election-timeout",
                electionTimeoutMillis,
                RaftSettings.HEARTBEATS_MIN * least,
                RaftSettings.ELECTION_TIMEOUT_MILLIS_MAX);
        long heartbeat =
                heartbeatMillis == null ? RaftSettings.defaultHeartbeatMillis(electionTimeoutMillis) : heartbeatMillis;
        long heartbeatMax = electionTimeoutMillis / RaftSettings.HEARTBEATS_MIN;
        if (heartbeat < 1 || heartbeat > heartbeatMax) {
            throw new SettingException("--heartbeat-interval " + heartbeat + " must be " + least + " to " + heartbeatMax
                    + ", because --election-timeout " + electionTimeoutMillis + " must be at least "
                    + RaftSettings.HEARTBEATS_MIN + " heartbeat intervals");
        }
        return heartbeat < least
                ? findings.replaced("--heartbeat-interval", heartbeat, least, "it is below the minimum")
                : heartbeat;
    }

    private Duration progressInterval(Findings findings) {
        long millis = watchProgressInterval.toMillis();
        if (millis >= PROGRESS_MILLIS_MIN) {
            return Duration.ofMillis(millis);
        }
        String flag = "--watch-progress-notify-interval (in ms)";
        return Duration.ofMillis(
                watchProgressInterval.isZero()
                        ? findings.replaced(
                                flag, 0, DEFAULTS.watches().progressInterval().toMillis(), MEANS_DEFAULT)
                        : findings.replaced(flag, millis, PROGRESS_MILLIS_MIN, "it is below etcd's minimum"));
    }

    private long quotaBytes(Findings findings) {
        if (quotaBytes < 0) {
            long fittingBytes =
                    MemoryBudget.ofHeap(Runtime.getRuntime().maxMemory()).bytes(Share.DATA);
            return findings.replaced(
                    "--quota-backend-bytes",
                    quotaBytes,
                    fittingBytes,
                    "it means no quota, but the data must fit the heap");
        }
        if (quotaBytes != 0 && quotaBytes < groups) {
            throw new SettingException("--quota-backend-bytes " + quotaBytes + " must be " + groups
                    + " or more, or 0 for the default of " + DEFAULTS.api().quotaBytes());
        }
        return quotaBytes(quotaBytes, Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns the quota, lowered if necessary to what fits the heap. The data are in memory, so a larger quota would
     * let the node run out of memory instead of refusing a write.
     */
    static long quotaBytes(long wantedBytes, long heapBytes) {
        long fittingBytes = MemoryBudget.ofHeap(heapBytes).bytes(Share.DATA);
        if (wantedBytes > fittingBytes) {
            LOG.warn(
                    "quota-lowered wanted={} quota={} cause=\"the data are in memory, and the heap has {} MB:"
                            + " MANDATE_JAVA_OPTS=-Xmx{}m allows the wanted quota\"",
                    wantedBytes,
                    fittingBytes,
                    heapBytes >> 20,
                    MemoryBudget.heapMegabytesFor(wantedBytes));
        }
        return Math.min(fittingBytes, wantedBytes == 0 ? DEFAULTS.api().quotaBytes() : wantedBytes);
    }

    private AutoCompaction autoCompaction(Findings findings) {
        boolean byRevision = oneOf("--auto-compaction-mode", autoCompactionMode, "periodic", "revision") == 1;
        if (autoCompactionRetention.isEmpty()) {
            return AutoCompaction.WHEN_FULL;
        }
        boolean bareNumber = autoCompactionRetention.matches("\\d{1,12}");
        if (byRevision && bareNumber) {
            long revisions = Long.parseLong(autoCompactionRetention);
            return revisions == 0 ? AutoCompaction.OFF : new AutoCompaction.ByRevision(revisions);
        }
        Duration retention;
        try {
            retention = DurationConverter.parse(bareNumber ? autoCompactionRetention + "h" : autoCompactionRetention);
        } catch (IllegalArgumentException unreadable) {
            throw new SettingException("--auto-compaction-retention: " + unreadable.getMessage());
        }
        if (byRevision) {
            // Given a duration in this mode, etcd keeps one revision per nanosecond, which in effect is all history.
            findings.ignored(
                    "--auto-compaction-retention " + autoCompactionRetention,
                    "--auto-compaction-mode revision takes a number of revisions, so all history is kept",
                    true);
            return AutoCompaction.OFF;
        }
        return retention.isZero() ? AutoCompaction.OFF : new AutoCompaction.Periodic(retention);
    }

    static int oneOf(String flag, String value, String... allowed) {
        int index = List.of(allowed).indexOf(value);
        if (index < 0) {
            throw new SettingException(flag + " '" + value + "' must be one of " + String.join(", ", allowed));
        }
        return index;
    }
}

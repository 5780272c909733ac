package io.mandate.server;

import io.mandate.server.auth.AuthOptions;
import io.mandate.server.backup.BackupSchedule;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.tls.TlsOptions;
import io.mandate.server.watch.WatchLimits;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of a node: its place in the cluster, and for each of its parts the settings that this part takes.
 * Immutable; create them with {@link #builder}.
 *
 * @param name this node's name, one of the names in {@code initialCluster}
 * @param dataDirectory the directory of log, snapshots and identity; for this node only
 * @param initialCluster the peer URLs by node name, the same on every node; used while the disk is empty, as it knows
 *     the members afterwards
 * @param joinExisting whether a node with an empty disk joins the running cluster that {@code initialCluster} names, as
 *     the member with its peer URL, instead of bootstrapping a new cluster
 * @param clusterToken distinguishes clusters with the same addresses
 * @param watches the limits of all watches of the node, of which each group has an equal share
 * @param clientTls for the listen client URLs with https; null for none
 * @param peerTls if the peer URLs have https; otherwise null
 * @param auth tokens, passwords and the audit log
 * @param corsOrigins those whose pages may call the JSON gateway, or "*" for all
 * @param backups null if the node saves none by itself
 * @param forceNewCluster whether the node becomes the only member of a new cluster, with the data that it has
 * @param initialClusterWait how long a new cluster waits for all nodes of {@code initialCluster}, before a majority of
 *     them begins it; by default not at all
 * @param listenMetricsUrls these serve only {@code /metrics} and the health checks; with https, by {@code clientTls}
 * @param givenUpMembers see {@link Builder#givenUpMembers}
 * @param extensiveMetrics whether the metrics have the durations of calls
 */
public record NodeOptions(
        String name,
        Path dataDirectory,
        List<URI> listenClientUrls,
        List<URI> advertiseClientUrls,
        URI listenPeerUrl,
        Map<String, URI> initialCluster,
        boolean joinExisting,
        String clusterToken,
        RaftSettings raft,
        EtcdApiOptions api,
        WatchLimits watches,
        AutoCompaction autoCompaction,
        @Nullable TlsOptions clientTls,
        @Nullable TlsOptions peerTls,
        AuthOptions auth,
        Set<String> corsOrigins,
        @Nullable BackupSchedule backups,
        boolean forceNewCluster,
        Duration initialClusterWait,
        List<URI> listenMetricsUrls,
        Set<Long> givenUpMembers,
        boolean extensiveMetrics)
        implements NodeOptionsForwards {
    private static final Duration INITIAL_CLUSTER_WAIT_MAX = Duration.ofDays(365);

    public NodeOptions {
        corsOrigins = Set.copyOf(corsOrigins);
        givenUpMembers = Set.copyOf(givenUpMembers);
        listenClientUrls = List.copyOf(listenClientUrls);
        advertiseClientUrls = List.copyOf(advertiseClientUrls);
        initialCluster = Map.copyOf(initialCluster);
        listenMetricsUrls = List.copyOf(listenMetricsUrls);
        listenMetricsUrls.forEach(url -> requireAddressOrFile("listen metrics URL", url));
        if (listenMetricsUrls.stream().anyMatch(NodeOptions::isEncrypted)) {
            requireTlsIfEncrypted(listenMetricsUrls, clientTls, "--");
        }
        requireDirectory(dataDirectory);
        URI ownPeerUrl = new InitialCluster(name, initialCluster, clusterToken).ownUrl();
        listenClientUrls.forEach(url -> requireAddressOrFile("listen client URL", url));
        advertiseClientUrls.forEach(url -> requireAddressOrFile("advertised client URL", url));
        requireAddress("listen peer URL", listenPeerUrl);
        initialCluster.values().forEach(url -> requireAddress("peer URL", url));
        if (api.quotaBytes() < raft.groups()) {
            throw new IllegalArgumentException("quota (bytes) " + api.quotaBytes() + " is below " + raft.groups());
        }
        if (initialClusterWait.isNegative() || initialClusterWait.compareTo(INITIAL_CLUSTER_WAIT_MAX) > 0) {
            throw new IllegalArgumentException("--initial-cluster-wait of " + initialClusterWait.toSeconds()
                    + " s is not between 0 and 365 days: say how long a new cluster shall wait for all its nodes");
        }
        if (listenClientUrls.isEmpty()) {
            throw new IllegalArgumentException("no listen client URL: clients could not reach the node");
        }
        requireTlsIfEncrypted(listenClientUrls, clientTls, "--");
        requireTlsIfEncrypted(List.of(listenPeerUrl), peerTls, "--peer-");
        if (isEncrypted(ownPeerUrl) != isEncrypted(listenPeerUrl)) {
            throw new IllegalArgumentException("the peer URLs " + initialCluster.values() + " and the listen peer URL "
                    + listenPeerUrl + " must all have https, or none of them");
        }
        if (peerTls != null && peerTls.certificate() != null && peerTls.trust() == null) {
            throw new IllegalArgumentException(
                    "--peer-cert-file needs --peer-trusted-ca-file: members check each other");
        }
    }

    /** Options that give up no member. */
    public NodeOptions(
            String name,
            Path dataDirectory,
            List<URI> listenClientUrls,
            List<URI> advertiseClientUrls,
            URI listenPeerUrl,
            Map<String, URI> initialCluster,
            boolean joinExisting,
            String clusterToken,
            RaftSettings raft,
            EtcdApiOptions api,
            WatchLimits watches,
            AutoCompaction autoCompaction,
            @Nullable TlsOptions clientTls,
            @Nullable TlsOptions peerTls,
            AuthOptions auth,
            Set<String> corsOrigins,
            @Nullable BackupSchedule backups,
            boolean forceNewCluster,
            Duration initialClusterWait,
            List<URI> listenMetricsUrls) {
        this(
                name,
                dataDirectory,
                listenClientUrls,
                advertiseClientUrls,
                listenPeerUrl,
                initialCluster,
                joinExisting,
                clusterToken,
                raft,
                api,
                watches,
                autoCompaction,
                clientTls,
                peerTls,
                auth,
                corsOrigins,
                backups,
                forceNewCluster,
                initialClusterWait,
                listenMetricsUrls,
                Set.of(),
                false);
    }

    /** Options with which a majority begins a new cluster at once. */
    public NodeOptions(
            String name,
            Path dataDirectory,
            List<URI> listenClientUrls,
            List<URI> advertiseClientUrls,
            URI listenPeerUrl,
            Map<String, URI> initialCluster,
            boolean joinExisting,
            String clusterToken,
            RaftSettings raft,
            EtcdApiOptions api,
            WatchLimits watches,
            AutoCompaction autoCompaction,
            @Nullable TlsOptions clientTls,
            @Nullable TlsOptions peerTls,
            AuthOptions auth,
            Set<String> corsOrigins,
            @Nullable BackupSchedule backups,
            boolean forceNewCluster) {
        this(
                name,
                dataDirectory,
                listenClientUrls,
                advertiseClientUrls,
                listenPeerUrl,
                initialCluster,
                joinExisting,
                clusterToken,
                raft,
                api,
                watches,
                autoCompaction,
                clientTls,
                peerTls,
                auth,
                corsOrigins,
                backups,
                forceNewCluster,
                Duration.ZERO,
                List.of());
    }

    InitialCluster cluster() {
        return new InitialCluster(name, initialCluster, clusterToken);
    }

    static boolean isEncrypted(URI url) {
        return "https".equals(url.getScheme()) || "unixs".equals(url.getScheme());
    }

    /** etcd only warns of certificates that no URL uses, and then serves everybody in plain text. */
    private static void requireTlsIfEncrypted(List<URI> urls, @Nullable TlsOptions tls, String prefix) {
        boolean encrypted = urls.stream().anyMatch(NodeOptions::isEncrypted);
        if (encrypted && tls == null) {
            throw new IllegalArgumentException("listening on " + urls + " needs " + prefix + "cert-file and " + prefix
                    + "key-file, or " + prefix + "auto-tls");
        }
        if (!encrypted && tls != null) {
            throw new IllegalArgumentException("listening on " + urls + " would not use " + prefix + "cert-file or "
                    + prefix + "auto-tls: write https://");
        }
    }

    /** The JVM treats the empty path as the working directory; it is more likely an unset variable. */
    public static void requireDirectory(Path dataDirectory) {
        if (dataDirectory.toString().isBlank()) {
            throw new IllegalArgumentException("data directory (--data-dir, MANDATE_DATA_DIR or data-dir) '"
                    + dataDirectory + "' is empty: name a directory that belongs to this node alone; if it comes from a"
                    + " variable, see whether that is set");
        }
    }

    private static void requireAddressOrFile(String name, URI url) {
        if (!Urls.isUnix(url)) {
            requireAddress(name, url);
        }
    }

    private static void requireAddress(String name, URI url) {
        if (!("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                || Urls.host(url).isEmpty()
                || Urls.port(url) < 1
                || Urls.port(url) > 65_535) {
            throw new IllegalArgumentException(
                    name + " " + url + " is not of the form http://host:port with a port between 1 and 65535");
        }
    }

    /** A builder with etcd's defaults. */
    public static Builder builder(String name, Path dataDirectory) {
        return new Builder(name, dataDirectory);
    }

    /** Collects options. Not thread-safe. */
    public static final class Builder extends NodeBuilderForwards {
        private final String name;
        private final Path dataDirectory;
        private List<URI> listenClientUrls = List.of(URI.create("http://localhost:2379"));
        private List<URI> advertiseClientUrls = List.of();
        private List<URI> listenMetricsUrls = List.of();
        private URI listenPeerUrl = URI.create("http://localhost:2380");
        private Map<String, URI> initialCluster = Map.of();
        private boolean joinExisting;
        private String clusterToken = "etcd-cluster";
        private RaftSettings raft = RaftSettings.DEFAULT;
        private EtcdApiOptions api = EtcdApiOptions.DEFAULT;
        private WatchLimits watches = WatchLimits.DEFAULT;
        private AutoCompaction autoCompaction = AutoCompaction.OFF;
        private @Nullable TlsOptions clientTls;
        private @Nullable TlsOptions peerTls;
        private AuthOptions auth = AuthOptions.DEFAULT;
        private Set<String> corsOrigins = Set.of("*");
        private @Nullable BackupSchedule backups;
        private boolean forceNewCluster;
        private Duration initialClusterWait = Duration.ZERO;
        private Set<Long> givenUpMembers = Set.of();
        private boolean extensiveMetrics;

        private Builder(String name, Path dataDirectory) {
            this.name = name;
            this.dataDirectory = dataDirectory;
        }

        @Override
        Builder self() {
            return this;
        }

        public Builder listenClientUrls(List<URI> listenClientUrls) {
            this.listenClientUrls = listenClientUrls;
            return this;
        }

        /** The URLs that clients connect to; by default the listen URLs. */
        public Builder advertiseClientUrls(List<URI> advertiseClientUrls) {
            this.advertiseClientUrls = advertiseClientUrls;
            return this;
        }

        /** URLs for monitoring, which serve no data; by default none. */
        public Builder listenMetricsUrls(List<URI> listenMetricsUrls) {
            this.listenMetricsUrls = listenMetricsUrls;
            return this;
        }

        public Builder listenPeerUrl(URI listenPeerUrl) {
            this.listenPeerUrl = listenPeerUrl;
            return this;
        }

        /** The peer URLs of the nodes by name; by default this node only, at its listen peer URL. */
        public Builder initialCluster(Map<String, URI> initialCluster) {
            this.initialCluster = initialCluster;
            return this;
        }

        public Builder initialClusterWait(Duration initialClusterWait) {
            this.initialClusterWait = initialClusterWait;
            return this;
        }

        public Builder joinExisting(boolean joinExisting) {
            this.joinExisting = joinExisting;
            return this;
        }

        public Builder clusterToken(String clusterToken) {
            this.clusterToken = clusterToken;
            return this;
        }

        public Builder raft(RaftSettings raft) {
            this.raft = raft;
            return this;
        }

        public Builder api(EtcdApiOptions api) {
            this.api = api;
            return this;
        }

        public Builder watches(WatchLimits watches) {
            this.watches = watches;
            return this;
        }

        public Builder autoCompaction(AutoCompaction autoCompaction) {
            this.autoCompaction = autoCompaction;
            return this;
        }

        public Builder clientTls(@Nullable TlsOptions clientTls) {
            this.clientTls = clientTls;
            return this;
        }

        public Builder peerTls(@Nullable TlsOptions peerTls) {
            this.peerTls = peerTls;
            return this;
        }

        public Builder auth(AuthOptions auth) {
            this.auth = auth;
            return this;
        }

        public Builder extensiveMetrics(boolean extensiveMetrics) {
            this.extensiveMetrics = extensiveMetrics;
            return this;
        }

        public Builder corsOrigins(Set<String> corsOrigins) {
            this.corsOrigins = corsOrigins;
            return this;
        }

        public Builder backups(@Nullable BackupSchedule backups) {
            this.backups = backups;
            return this;
        }

        public Builder forceNewCluster(boolean forceNewCluster) {
            this.forceNewCluster = forceNewCluster;
            return this;
        }

        /**
         * Gives up the disks of these members, and any write that only they have. The node refuses their connections,
         * and its elections do not wait for them. All remaining members need this if they log {@code no-leader} and
         * wait for a member whose disk is lost for good. A node that replaces such a member gets a new id, so the
         * setting may stay.
         */
        public Builder givenUpMembers(Set<Long> memberIds) {
            this.givenUpMembers = memberIds;
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if one is invalid; the message names it and its bound
         */
        public NodeOptions build() {
            return new NodeOptions(
                    name,
                    dataDirectory,
                    listenClientUrls,
                    advertiseClientUrls.isEmpty() ? listenClientUrls : advertiseClientUrls,
                    listenPeerUrl,
                    initialCluster.isEmpty() ? Map.of(name, listenPeerUrl) : initialCluster,
                    joinExisting,
                    clusterToken,
                    amended(raft),
                    amended(api),
                    amended(watches),
                    autoCompaction,
                    clientTls,
                    peerTls,
                    auth,
                    corsOrigins,
                    backups,
                    forceNewCluster,
                    initialClusterWait,
                    listenMetricsUrls,
                    givenUpMembers,
                    extensiveMetrics);
        }
    }
}

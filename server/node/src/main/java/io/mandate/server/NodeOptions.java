package io.mandate.server;

import io.mandate.server.auth.AuthOptions;
import io.mandate.server.backup.BackupSchedule;
import io.mandate.server.cluster.InitialCluster;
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
 * The immutable configuration of a {@link Node}. Create it with {@link #builder}, whose methods give the defaults.
 *
 * @param name this node's name, which must be a key of {@code initialCluster}
 * @param dataDirectory the directory for the Raft log, the snapshots and the node's identity, which no other node may
 *     use
 * @param initialCluster the peer URLs by node name, which must be the same on every node. They determine the members
 *     only while the data directory is empty; afterwards the node uses the stored membership
 * @param joinExisting whether a node with an empty data directory joins a running cluster instead of bootstrapping a
 *     new cluster
 * @param clusterToken the token that distinguishes clusters that use the same addresses
 * @param watches the limits for all watches on the node, which are divided equally among the groups
 * @param clientTls the TLS settings for client URLs with https, or null if there are none
 * @param peerTls the TLS settings if the peer URLs use https, and otherwise null
 * @param auth the settings for auth tokens, passwords and the audit log
 * @param corsOrigins the origins whose web pages may call the JSON gateway, or "*" for all
 * @param backups the schedule of automatic backups, or null for none
 * @param forceNewCluster whether the node keeps its data and becomes the only member of a new cluster
 * @param initialClusterWait how long a new cluster waits for all its initial members before a majority starts without
 *     the others
 * @param listenMetricsUrls additional URLs that serve only {@code /metrics} and the health checks. With https, they use
 *     {@code clientTls}
 * @param givenUpMembers the ids of members whose disks are lost for good; see {@link Builder#givenUpMembers}
 * @param extensiveMetrics whether the metrics include the durations of calls
 * @param jsonGateway whether the JSON gateway is served
 * @param listenClientUrls the URLs on which the node listens for clients
 * @param advertiseClientUrls the client URLs that the node publishes in the member list
 * @param listenPeerUrl the URL on which the node listens for the other members
 * @param raft the settings of the Raft groups
 * @param api the limits of the etcd API
 * @param autoCompaction the policy for compacting history
 * @apiNote For applications.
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
        boolean extensiveMetrics,
        boolean jsonGateway) {
    private static final Duration INITIAL_CLUSTER_WAIT_MAX = Duration.ofDays(365);

    /**
     * Creates the options. Prefer {@link #builder}, which supplies defaults.
     *
     * @throws IllegalArgumentException if an option is invalid, or contradicts another option
     */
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
            throw new IllegalArgumentException("quota (bytes) " + api.quotaBytes() + " is below " + raft.groups()
                    + ", the number of groups among which it is divided: raise --quota-backend-bytes");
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

    InitialCluster cluster() {
        return new InitialCluster(name, initialCluster, clusterToken);
    }

    static boolean isEncrypted(URI url) {
        return "https".equals(url.getScheme()) || "unixs".equals(url.getScheme());
    }

    /**
     * Requires TLS settings if and only if a URL uses TLS. etcd only warns of unused certificates, and then serves
     * everybody in plain text.
     */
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

    /**
     * Checks that the path of a data directory is not blank. The JVM would treat an empty path as the working
     * directory, but it more likely comes from an unset variable.
     *
     * @throws IllegalArgumentException if the path is empty or blank
     */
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

    /**
     * Returns a builder for a node with the given name and data directory. Like etcd, the node by default forms a
     * cluster of one, and listens on localhost's ports 2379 and 2380.
     */
    public static Builder builder(String name, Path dataDirectory) {
        return new Builder(name, dataDirectory);
    }

    /**
     * A builder for {@link NodeOptions}, whose {@link #build} method validates all settings. This class is not
     * thread-safe.
     */
    public static final class Builder {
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
        private AutoCompaction autoCompaction = AutoCompaction.WHEN_FULL;
        private @Nullable TlsOptions clientTls;
        private @Nullable TlsOptions peerTls;
        private AuthOptions auth = AuthOptions.DEFAULT;
        private Set<String> corsOrigins = Set.of();
        private @Nullable BackupSchedule backups;
        private boolean forceNewCluster;
        private Duration initialClusterWait = Duration.ZERO;
        private Set<Long> givenUpMembers = Set.of();
        private boolean extensiveMetrics;
        private boolean jsonGateway = true;

        private Builder(String name, Path dataDirectory) {
            this.name = name;
            this.dataDirectory = dataDirectory;
        }

        /** Sets the URLs on which the node listens for clients. The default is {@code http://localhost:2379}. */
        public Builder listenClientUrls(List<URI> listenClientUrls) {
            this.listenClientUrls = listenClientUrls;
            return this;
        }

        /** Sets the client URLs that the node publishes in the member list. The default is the listen client URLs. */
        public Builder advertiseClientUrls(List<URI> advertiseClientUrls) {
            this.advertiseClientUrls = advertiseClientUrls;
            return this;
        }

        /** Sets additional URLs that serve only {@code /metrics} and the health checks. By default there are none. */
        public Builder listenMetricsUrls(List<URI> listenMetricsUrls) {
            this.listenMetricsUrls = listenMetricsUrls;
            return this;
        }

        /**
         * Sets the URL on which the node listens for the other members. The default is {@code http://localhost:2380}.
         */
        public Builder listenPeerUrl(URI listenPeerUrl) {
            this.listenPeerUrl = listenPeerUrl;
            return this;
        }

        /**
         * Sets the peer URLs of all initial members, by node name. By default the cluster consists of this node alone,
         * at its listen peer URL.
         */
        public Builder initialCluster(Map<String, URI> initialCluster) {
            this.initialCluster = initialCluster;
            return this;
        }

        /**
         * Sets how long a new cluster waits for all its initial members before a majority starts without the others,
         * from zero to 365 days. The default is zero.
         */
        public Builder initialClusterWait(Duration initialClusterWait) {
            this.initialClusterWait = initialClusterWait;
            return this;
        }

        /**
         * Sets whether a node with an empty data directory joins the running cluster that {@link #initialCluster}
         * names, as the member with this node's peer URL. By default such a node bootstraps a new cluster.
         */
        public Builder joinExisting(boolean joinExisting) {
            this.joinExisting = joinExisting;
            return this;
        }

        /**
         * Sets the token that distinguishes clusters that use the same addresses. It must be the same on every node.
         * The default is {@code etcd-cluster}.
         */
        public Builder clusterToken(String clusterToken) {
            this.clusterToken = clusterToken;
            return this;
        }

        /**
         * Sets the number of Raft groups, their timing and the request size limit. The default is
         * {@link RaftSettings#DEFAULT}.
         */
        public Builder raft(RaftSettings raft) {
            this.raft = raft;
            return this;
        }

        /** Sets the space quota and the transaction size limit. The default is {@link EtcdApiOptions#DEFAULT}. */
        public Builder api(EtcdApiOptions api) {
            this.api = api;
            return this;
        }

        /** Sets the limits for watches. The default is {@link WatchLimits#DEFAULT}. */
        public Builder watches(WatchLimits watches) {
            this.watches = watches;
            return this;
        }

        /** Sets the policy for compacting history. The default is {@link AutoCompaction#WHEN_FULL}. */
        public Builder autoCompaction(AutoCompaction autoCompaction) {
            this.autoCompaction = autoCompaction;
            return this;
        }

        /**
         * Sets the TLS settings for clients, which are required if and only if a listen client URL uses TLS. The
         * default is null, for no TLS.
         */
        public Builder clientTls(@Nullable TlsOptions clientTls) {
            this.clientTls = clientTls;
            return this;
        }

        /**
         * Sets the TLS settings between members, which are required if and only if the peer URLs use https. Settings
         * with a certificate must also name the trusted CAs. The default is null, for no TLS.
         */
        public Builder peerTls(@Nullable TlsOptions peerTls) {
            this.peerTls = peerTls;
            return this;
        }

        /**
         * Sets the options for auth tokens, passwords and the audit log. The default is {@link AuthOptions#DEFAULT}.
         */
        public Builder auth(AuthOptions auth) {
            this.auth = auth;
            return this;
        }

        /** Sets whether the metrics include the durations of calls. The default is false. */
        public Builder extensiveMetrics(boolean extensiveMetrics) {
            this.extensiveMetrics = extensiveMetrics;
            return this;
        }

        /** Sets whether the JSON gateway is served, which the node's console needs too. The default is true. */
        public Builder jsonGateway(boolean jsonGateway) {
            this.jsonGateway = jsonGateway;
            return this;
        }

        /**
         * Sets the origins whose web pages may call the JSON gateway. By default none may, and {@code "*"} allows all.
         */
        public Builder corsOrigins(Set<String> corsOrigins) {
            this.corsOrigins = corsOrigins;
            return this;
        }

        /** Sets the schedule of automatic backups. The default is null, for no automatic backups. */
        public Builder backups(@Nullable BackupSchedule backups) {
            this.backups = backups;
            return this;
        }

        /**
         * Sets whether the node keeps its data and becomes the only member of a new cluster, to recover after a
         * majority of the members is lost. Writes that this node does not have are lost. The default is false.
         */
        public Builder forceNewCluster(boolean forceNewCluster) {
            this.forceNewCluster = forceNewCluster;
            return this;
        }

        /**
         * Sets the ids of members whose disks are lost for good, and accepts the loss of any write that only those
         * members had. The node refuses their connections, and its Raft elections do not wait for them. By default
         * there are none.
         *
         * <p>Set this option on all remaining members if they log {@code no-leader} while they wait for such a member.
         * A replacement node gets a new id, so the option can stay set afterwards.
         */
        public Builder givenUpMembers(Set<Long> memberIds) {
            this.givenUpMembers = memberIds;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if an option is invalid; the message names the option and its bounds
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
                    givenUpMembers,
                    extensiveMetrics,
                    jsonGateway);
        }
    }
}

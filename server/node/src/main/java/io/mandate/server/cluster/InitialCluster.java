package io.mandate.server.cluster;

import static io.mandate.server.raft.ReplicaOptions.OF_CLUSTER;
import static java.util.Objects.requireNonNull;

import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.RaftHost;
import io.mandate.server.tls.PortTls;
import io.mandate.server.tls.UrlAuthority;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The initial members of a cluster, from the point of view of one member. The cluster id and the member ids are derived
 * from the peer URLs and the token.
 *
 * @param name the name of this member, which must be a key of {@code peerUrls}
 * @param peerUrls the peer URLs of all members, by member name
 * @param token the cluster token, which distinguishes clusters that use the same addresses
 */
public record InitialCluster(String name, Map<String, URI> peerUrls, String token) {

    /**
     * Creates the description of a cluster.
     *
     * @throws IllegalArgumentException if the name is not among the members, two members have the same URL, or the URLs
     *     have different schemes
     */
    public InitialCluster {
        peerUrls = Map.copyOf(peerUrls);
        if (!peerUrls.containsKey(name)) {
            throw new IllegalArgumentException("node name '" + name + "' is not in the initial cluster "
                    + peerUrls.keySet() + ": name and initial cluster must agree");
        }
        if (peerUrls.values().stream()
                        .map(url -> url.toString().replace(".:", ":"))
                        .distinct()
                        .count()
                < peerUrls.size()) {
            throw new IllegalArgumentException("two nodes of the initial cluster have the same peer URL: " + peerUrls);
        }
        if (peerUrls.values().stream().map(URI::getScheme).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "the initial cluster " + peerUrls + " must have one scheme: http or https");
        }
    }

    /**
     * Returns the cluster token with which the named member initialized a data directory, or empty if that member did
     * not initialize the directory.
     */
    public static Optional<String> storedToken(Path dataDirectory, String name) {
        return RaftHost.ownerOf(dataDirectory)
                .filter(owner -> owner.startsWith(name + OF_CLUSTER))
                .map(owner -> owner.substring(name.length() + OF_CLUSTER.length()));
    }

    /**
     * Returns whether any member has initialized a data directory, by starting in it or by restoring a backup into it.
     */
    public static boolean hasBegunIn(Path dataDirectory) {
        return RaftHost.hasData(dataDirectory);
    }

    public URI ownUrl() {
        return requireNonNull(peerUrls.get(name));
    }

    /** Returns a cluster that consists of this member alone. */
    public InitialCluster alone() {
        return new InitialCluster(name, Map.of(name, ownUrl()), token);
    }

    /**
     * Returns the options that identify this member while it is stopped, for restoring a backup into its data
     * directory.
     */
    public ReplicaOptions stopped(Path dataDirectory, int groups) {
        RaftSettings any = RaftSettings.DEFAULT;
        return place(
                unresolved(ownUrl()),
                dataDirectory,
                false,
                new RaftSettings(
                        groups,
                        any.heartbeatMillis(),
                        any.electionTimeoutMillis(),
                        any.snapshotCount(),
                        any.requestBytesMax()),
                null);
    }

    /**
     * Returns the identities (cluster id and member id) that this member may have in a data directory that must be
     * migrated. A cluster of one has two, because {@code mandate dev} of 5c16062 derived its ids from the URL on which
     * it listened.
     */
    public List<ReplicaOptions> earlierPlaces(URI listenPeerUrl, Path dataDirectory, int groups) {
        InitialCluster asItListens = new InitialCluster(name, Map.of(name, listenPeerUrl), token);
        return (peerUrls.size() == 1 ? Stream.of(this, asItListens) : Stream.of(this))
                .map(cluster -> cluster.stopped(dataDirectory, groups))
                .toList();
    }

    /** Returns the options of this member while it runs. */
    public ReplicaOptions running(
            URI listenPeerUrl, Path dataDirectory, boolean joinExisting, RaftSettings settings, @Nullable PortTls tls) {
        UrlAuthority listen = UrlAuthority.of(listenPeerUrl);
        return place(new InetSocketAddress(listen.host(), listen.port()), dataDirectory, joinExisting, settings, tls);
    }

    private ReplicaOptions place(
            InetSocketAddress listen,
            Path dataDirectory,
            boolean joinExisting,
            RaftSettings settings,
            @Nullable PortTls tls) {
        return new ReplicaOptions(
                name + OF_CLUSTER + token,
                ClusterIds.clusterId(peerUrls.values(), token),
                ClusterIds.memberId(ownUrl(), token),
                peerUrls.values().stream()
                        .collect(Collectors.toMap(url -> ClusterIds.memberId(url, token), InitialCluster::unresolved)),
                listen,
                dataDirectory,
                joinExisting,
                settings,
                ownUrl().getScheme(),
                tls);
    }

    private static InetSocketAddress unresolved(URI url) {
        UrlAuthority authority = UrlAuthority.of(url);
        return InetSocketAddress.createUnresolved(authority.host(), authority.port());
    }
}

package io.mandate.server.raft;

import io.mandate.server.tls.PortTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's identity in its cluster, and the settings of its Raft groups. The ids and the members apply when a cluster
 * is bootstrapped. A node that joins a running cluster, or restarts with its data, uses that cluster's ids and members
 * instead.
 *
 * @param node the operator's name for the node, which may change between starts
 * @param peers the addresses of all members including this one, by member id
 * @param listenAddress the address on which the node listens for the other members
 * @param joinExisting whether a node with an empty data directory joins a running cluster instead of bootstrapping a
 *     new cluster
 * @param peerScheme the scheme of all peer URLs, "http" or "https"
 * @param security the TLS between members, or null for "http" and for a node that is only being restored
 */
public record ReplicaOptions(
        String node,
        long clusterId,
        long memberId,
        Map<Long, InetSocketAddress> peers,
        InetSocketAddress listenAddress,
        Path dataDirectory,
        boolean joinExisting,
        RaftSettings settings,
        String peerScheme,
        @Nullable PortTls security) {
    /** The separator between the name and the cluster token in {@link #node}. */
    public static final String OF_CLUSTER = " of cluster ";

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if {@code memberId} is not a key of {@code peers}
     */
    public ReplicaOptions {
        peers = Map.copyOf(peers);
        if (!peers.containsKey(memberId)) {
            throw new IllegalArgumentException("member " + Long.toHexString(memberId) + " is not among the members");
        }
    }

    /** Returns a copy with the given cluster id, member id and members. */
    public ReplicaOptions in(long cluster, long member, Map<Long, InetSocketAddress> members) {
        return new ReplicaOptions(
                node,
                cluster,
                member,
                members,
                listenAddress,
                dataDirectory,
                joinExisting,
                settings,
                peerScheme,
                security);
    }

    /** Returns the addresses of all members except this node, by member id. */
    public Map<Long, InetSocketAddress> others() {
        return peers.entrySet().stream()
                .filter(member -> member.getKey() != memberId)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns the address at which the other members reach this node. */
    public InetSocketAddress ownAddress() {
        return Objects.requireNonNull(peers.get(memberId));
    }

    /** Returns the peer URL for a member's address. */
    public String peerUrl(InetSocketAddress address) {
        return peerScheme() + "://" + address.getHostString() + ":" + address.getPort();
    }
}

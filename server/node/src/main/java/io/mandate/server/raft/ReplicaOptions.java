package io.mandate.server.raft;

import io.mandate.server.tls.PortTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's place in its cluster, and the settings of its groups. The ids and the members are those of a cluster that
 * begins; a node that has joined one, or has been in one before, has them from there.
 *
 * @param node what the operator calls the node; its data directory keeps it, so that no other node opens it
 * @param peers the addresses of all members including this one, by member id
 * @param listenAddress the address to listen on for the other members
 * @param joinExisting whether a node with an empty disk takes its place in a running cluster, instead of beginning one
 * @param peerScheme "http" or "https", of all peer URLs
 * @param security TLS between members; null for "http", and for a node that is only restored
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

    public ReplicaOptions {
        peers = Map.copyOf(peers);
        if (!peers.containsKey(memberId)) {
            throw new IllegalArgumentException("member " + Long.toHexString(memberId) + " is not among the members");
        }
    }

    /** The same node in the cluster that it belongs to. */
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

    public Map<Long, InetSocketAddress> others() {
        return peers.entrySet().stream()
                .filter(member -> member.getKey() != memberId)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public InetSocketAddress ownAddress() {
        return Objects.requireNonNull(peers.get(memberId));
    }

    public String peerUrl(InetSocketAddress address) {
        return peerScheme() + "://" + address.getHostString() + ":" + address.getPort();
    }
}

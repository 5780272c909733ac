package io.mandate.server.raft.host;

import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.RestoredIds;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerListener;
import io.mandate.server.raft.transport.PeerNetwork;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps nodes from two restores of the same backup from forming one cluster. Both restores yield the same cluster and
 * member ids (see {@link RestoredIds}), so a node left over from the first could pass for a member of the second.
 * Thread-safe.
 *
 * <p>An initial member that this node knows with another disk is refused. One that it has never met may be merely late,
 * or may belong to the other restore. It is accepted only before the first election, or while the cluster has a
 * majority without it, so it can never give a leftover node a majority. Its disk is recorded only when both nodes have
 * accepted each other, so a leftover node cannot take its place.
 */
final class RestoredMembers implements PeerListener {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredMembers.class);

    /**
     * How long an initial member that connects waits for this node to load its data. It tries again if it is refused.
     */
    private static final long LOAD_MILLIS_MAX = 2_000;

    private record Started(List<RaftReplica> replicas, PeerNetwork network) {}

    private final Identity identity;
    private final CompletableFuture<@Nullable Started> started = new CompletableFuture<>();

    /**
     * The members that this node has accepted, and that have not accepted this node yet. Their disks are not recorded
     * until then.
     */
    private final Map<Long, PeerHello> unconfirmed = new ConcurrentHashMap<>();

    private final Set<Long> refused = ConcurrentHashMap.newKeySet();

    RestoredMembers(Identity identity) {
        this.identity = identity;
    }

    /** Is called when the groups have been loaded from the disk. */
    void start(List<RaftReplica> replicas, PeerNetwork network) {
        started.complete(new Started(replicas, network));
    }

    private boolean isInitialMember(long member) {
        return RestoredIds.mayRepeat(identity.options().clusterId())
                && RestoredIds.mayRepeat(member)
                && member != identity.options().memberId();
    }

    /** Whether a node is an initial member whose disk is not stored yet. */
    boolean isUnknown(long member) {
        return isInitialMember(member) && !identity.disks().knows(member);
    }

    /**
     * Returns the reason to refuse a node that may belong to another restore, or empty. The text must differ from the
     * refusal of an emptied disk, which would make the other node stop.
     */
    Optional<String> rejectionOf(PeerHello other) {
        long id = other.memberId();
        if (!isInitialMember(id)) {
            return Optional.empty();
        }
        Optional<String> reason;
        if (identity.disks().knows(id)) {
            reason = identity.disks()
                    .rejectionOf(other, false)
                    .map(otherDisk -> "member " + Long.toHexString(id) + " is of another restore of the same file:"
                            + " stop the node that is left from the earlier one. If only one member was restored"
                            + " again, start it with an empty --data-dir and --initial-cluster-state existing");
        } else {
            reason = rejectionOfUnknown(id);
        }
        if (reason.isPresent()) {
            refused.add(id);
        } else {
            refused.remove(id);
        }
        return reason;
    }

    /**
     * Whether a node was last refused as belonging to another restore. This cluster's decisions about its member id do
     * not apply to it.
     */
    boolean isOfAnotherRestore(long member) {
        return refused.contains(member);
    }

    /** An unknown initial member is accepted only before the first election, or while the cluster has a majority. */
    private Optional<String> rejectionOfUnknown(long id) {
        Started node = started.copy()
                .completeOnTimeout(null, identity.isFresh() ? 0 : LOAD_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
        if (node == null) {
            return identity.isFresh()
                    ? Optional.empty()
                    : Optional.of(
                            "member " + Long.toHexString(identity.options().memberId())
                                    + " is still loading its restored data; the connection is retried by itself");
        }
        RaftReplica groupZero = node.replicas().get(0);
        if (node.replicas().stream().allMatch(replica -> replica.term() <= StoppedNode.RESTORED.term())
                || groupZero.status().hasLeader()
                || reachesMajority(groupZero.members(), node.network())) {
            return Optional.empty();
        }
        return Optional.of("member " + Long.toHexString(id) + " may be of a later restore of the same file,"
                + " and is accepted only while the other members have a majority: start them, or restore all");
    }

    private boolean reachesMajority(Members members, PeerNetwork network) {
        long reached = members.voters().stream()
                .map(ClusterMember::id)
                .filter(id -> id == identity.options().memberId() || network.isConnected(id))
                .count();
        return reached > members.voters().size() / 2;
    }

    /**
     * Remembers that this node has accepted an initial member that {@link #isUnknown}. Its disk is recorded once it has
     * accepted this node too.
     */
    void accepted(PeerHello initialMember) {
        unconfirmed.put(initialMember.memberId(), initialMember);
    }

    @Override
    public void connected(long member) {
        PeerHello initialMember = unconfirmed.remove(member);
        if (initialMember != null) {
            try {
                identity.disks().rejectionOf(initialMember, true);
                identity.disks().acceptedBy(member);
            } catch (UncheckedIOException failed) {
                // The initial member stays unknown, and so is judged again at its next connection.
                LOG.warn("members-not-stored cause={}", Quoted.of(failed.getMessage()));
            }
        }
    }
}

package io.mandate.server.raft.host;

import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.JoinHandshake;
import io.mandate.server.raft.membership.PeerDirectory;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether another node may connect to the peer port. It must be a member of this cluster, and have the same
 * data directory as before, because a member with an emptied disk could vote twice. Thread-safe.
 */
final class PeerAdmission implements PeerRules {
    private final Identity identity;
    private final RestoredMembers restoredMembers;
    private final ReplicaOptions flags;

    /** Null until {@link #consult} is called. */
    private volatile @Nullable PeerDirectory directory;

    private volatile Set<Long> givenUp = Set.of();

    /** @param flags the options as the operator has given them */
    PeerAdmission(Identity identity, RestoredMembers restoredMembers, ReplicaOptions flags) {
        this.flags = flags;
        this.identity = identity;
        this.restoredMembers = restoredMembers;
    }

    /**
     * Sets the directory of peers, and must be called before the transport listens or connects. The constructor cannot
     * take it, because the directory needs the transport, and the transport needs this object.
     */
    void consult(PeerDirectory peers) {
        directory = peers;
    }

    /**
     * Refuses connections from these given-up members, because the others may have elected a leader that lacks entries
     * which the given-up members have applied.
     */
    void giveUp(Set<Long> members) {
        givenUp = Set.copyOf(members);
    }

    private PeerDirectory directory() {
        return Objects.requireNonNull(directory, "a peer has connected before the groups exist");
    }

    @Override
    public Optional<String> rejectionReason(PeerHello other) {
        Optional<String> foreign = rejectionAsSecondInitialMember(other)
                .or(() -> identity.rejectionReason(other))
                .or(() -> restoredMembers.rejectionOf(other));
        if (foreign.isPresent()) {
            return foreign;
        }
        long id = other.memberId();
        String member = Long.toHexString(id);
        PeerDirectory members = directory();
        if (members.isRemoved(id)) {
            // The rejection for a changed disk goes first: a replaced member that comes with yet another disk has been
            // wiped, and must be told so.
            String replaced = members.hasDiskAt(other.peerUrl()) ? JoinHandshake.REPLACED : "";
            return identity.disks()
                    .rejectionOf(other, false)
                    .or(() -> Optional.of("member " + member + " was removed from the cluster" + replaced));
        }
        if (givenUp.contains(id)) {
            return Optional.of("member " + member + " was given up with --give-up-members: start that node with an"
                    + " empty --data-dir and --initial-cluster-state existing");
        }
        long self = identity.options().memberId();
        if (id == self || !members.mayConnect(id)) {
            return Optional.of("member " + member + " is not among the other members that this node, "
                    + Long.toHexString(self) + ", knows: check --initial-cluster and --name on both. A member that was"
                    + " just added is accepted soon");
        }
        boolean deferred = restoredMembers.isUnknown(id);
        if (deferred) {
            restoredMembers.accepted(other);
        }
        Optional<String> otherDisk = identity.disks().rejectionOf(other, members.isMember(id) && !deferred);
        if (otherDisk.isEmpty()) {
            members.isAt(id, other.peerUrl());
        }
        return otherDisk;
    }

    /**
     * Ranks the peer URL of a process; the lowest rank wins. The URL in the cluster's membership ranks first. A member
     * may have moved without a membership change, so the other URLs that it has had follow, the oldest first, because
     * an original is older than its copy.
     */
    @Override
    public int rankOfUrl(PeerHello process) {
        if (process.peerUrl().isEmpty()) {
            return Integer.MAX_VALUE;
        }
        List<String> urls = new ArrayList<>(identity.disks().urlsOf(process.memberId()));
        urls.add(0, directory().peerUrls().getOrDefault(process.memberId(), ""));
        return (int) urls.stream()
                .takeWhile(url -> !Members.isSameUrl(url, process.peerUrl()))
                .count();
    }

    @Override
    public List<String> laterUrlsOf(long member) {
        return identity.disks().laterUrlsOf(member);
    }

    @Override
    public boolean isUpToDate() {
        return directory().isUpToDate();
    }

    /**
     * Rejects a wiped member that tries to bootstrap this cluster again. After a restore, a repair or a membership
     * change, the cluster's ids differ from those derived from the flags. A wiped node that starts with the same flags
     * as this node has the derived ids, so only its peer URL shows which member it was. The check is skipped if this
     * node has a name or cluster token under which its disk has never served, because such flags may belong to a new
     * cluster at the same addresses.
     */
    private Optional<String> rejectionAsSecondInitialMember(PeerHello other) {
        boolean hasIdsOfTheFlags = identity.formerName().isEmpty()
                && other.clusterId() == flags.clusterId()
                && flags.others().containsKey(other.memberId());
        boolean isMember = other.clusterId() == identity.options().clusterId()
                && directory().isMember(other.memberId());
        return hasIdsOfTheFlags && !isMember ? identity.disks().rejectionAtItsUrl(other) : Optional.empty();
    }

    @Override
    public boolean isRemoved(long member) {
        return directory().isRemoved(member) && !restoredMembers.isOfAnotherRestore(member);
    }

    /**
     * Whether a certificate is valid for the host of the member's peer URL. The URL that the other node claims in its
     * hello is trusted in only two cases. This node may have missed a membership change, and could otherwise never hear
     * from a leader that was added or moved meanwhile. Or the other node is a removed member, which must get far enough
     * to be told of its removal.
     */
    @Override
    public boolean isCertified(Predicate<String> isValidFor, @Nullable PeerHello hello) {
        Predicate<String> isAt = url -> ClusterMember.isPeerUrl(url)
                && isValidFor.test(ClusterMember.address(url).getHostString());
        PeerDirectory members = directory();
        Map<Long, String> urls = members.peerUrls();
        if (hello == null || hello.clusterId() != identity.options().clusterId()) {
            return urls.values().stream().anyMatch(isAt);
        }
        return isAt.test(urls.getOrDefault(hello.memberId(), ""))
                || (isAt.test(hello.peerUrl()) && (members.mayBeNew() || members.isRemoved(hello.memberId())));
    }
}

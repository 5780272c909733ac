package io.mandate.server.raft.membership;

import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.util.List;
import java.util.Optional;

/**
 * Which changes of members are allowed: etcd's rules, with its strict check of reconfigurations, which refuses a change
 * after which the members that run could not elect a leader.
 */
final class ChangeRules {
    /**
     * The maximum number of learners, as in etcd. A learner costs the leader as much as a voter, and adds nothing to
     * the safety of the data.
     */
    static final int LEARNERS_MAX = 1;

    /** What the leader knows of the members' processes. */
    interface Health {
        /** Whether the member has ever served. */
        boolean isStarted(long member);

        /** Whether the member has just answered the leader, or is the leader. */
        boolean isRunning(long member);

        /** Whether a learner has nearly all of the log. */
        boolean isReady(long member);
    }

    private ChangeRules() {}

    /**
     * Returns the members after a change; the present ones if it has taken effect already.
     *
     * @throws ReplicationException if it is refused
     */
    static Members apply(MemberRequest request, Members present, Health health) {
        return switch (request.kind()) {
            case ADD, ADD_LEARNER -> add(request, present, health);
            case PROMOTE -> promote(request, present, health);
            case REMOVE -> remove(request, present, health);
            case UPDATE -> update(request, present);
            case JOIN -> join(request, present);
        };
    }

    private static Members add(MemberRequest request, Members present, Health health) {
        if (present.contains(request.id())) {
            return present;
        }
        requireNew(request.id(), present);
        boolean voter = request.kind() == MemberRequest.Kind.ADD;
        requireUnused(request.peerUrl(), 0, present);
        if (present.list().size() >= Members.MEMBERS_MAX) {
            throw refused(Kind.TOO_MANY_MEMBERS, "a cluster has at most " + Members.MEMBERS_MAX + " members");
        }
        int learners = present.list().size() - present.voters().size();
        if (!voter && learners >= LEARNERS_MAX) {
            throw refused(Kind.TOO_MANY_LEARNERS, "a cluster has at most " + LEARNERS_MAX + " learner");
        }
        int voters = present.voters().size();
        if (voters > 1) {
            int majority = (voters + 1) / 2 + 1;
            if (voter && started(present, health) < majority) {
                throw notEnoughStarted(majority);
            }
            if (connected(present, health) < majority) {
                throw unhealthy(majority);
            }
        }
        return present.with(new ClusterMember(request.id(), request.peerUrl(), voter, ClusterMember.NO_DISK));
    }

    private static Members promote(MemberRequest request, Members present, Health health) {
        ClusterMember member = require(request.id(), present);
        if (member.voter()) {
            if (request.repeated()) {
                return present;
            }
            throw refused(Kind.NOT_A_LEARNER, "member " + member + " votes already");
        }
        if (!health.isReady(member.id())) {
            throw refused(Kind.LEARNER_NOT_READY, "learner " + member + " has not caught up");
        }
        int majority = (present.voters().size() + 1) / 2 + 1;
        if (started(present, health) + 1 < majority) {
            throw notEnoughStarted(majority);
        }
        return present.with(member.asVoter());
    }

    private static Members remove(MemberRequest request, Members present, Health health) {
        if (request.repeated() && !present.contains(request.id())) {
            return present;
        }
        ClusterMember member = require(request.id(), present);
        Members next = present.without(member.id());
        if (member.voter()) {
            int majority = next.voters().size() / 2 + 1;
            if (started(next, health) < majority) {
                throw notEnoughStarted(majority);
            }
            if (health.isRunning(member.id()) && connected(next, health) < majority) {
                throw unhealthy(majority);
            }
        }
        return next;
    }

    private static Members update(MemberRequest request, Members present) {
        ClusterMember member = require(request.id(), present);
        requireUnused(request.peerUrl(), member.id(), present);
        return member.peerUrl().equals(request.peerUrl())
                ? present
                : present.with(member.withPeerUrl(request.peerUrl()));
    }

    /**
     * Returns the members after a node has joined. If the member at the node's peer URL has never started, the node's
     * disk is recorded for it. If it had another disk, it is replaced by a member with a new id in the same change, so
     * the id of the lost disk, with its votes, is never used again.
     */
    private static Members join(MemberRequest request, Members present) {
        Optional<ClusterMember> place = present.at(request.peerUrl());
        if (place.isEmpty()) {
            throw refused(
                    Kind.MEMBER_NOT_FOUND,
                    "the cluster has no member at " + request.peerUrl() + ", only " + present.list()
                            + ": add it first with 'mandate member add' or 'etcdctl member add'");
        }
        ClusterMember member = place.get();
        if (member.disk().equals(request.disk())) {
            return present;
        }
        if (member.disk().equals(ClusterMember.NO_DISK)) {
            return present.with(member.withDisk(request.disk()));
        }
        requireNew(request.id(), present);
        Members others = present.without(member.id());
        ClusterMember successor = new ClusterMember(request.id(), member.peerUrl(), member.voter(), request.disk());
        return new Members(present.version(), others.list(), others.removed()).with(successor);
    }

    /**
     * Refuses a replacement unless a majority of the voters keep their disks. A replaced member may never return, so
     * the other voters must be able to commit its removal alone. Committing the replacement does not prove that they
     * can, because the old member may have got its volume back and acknowledged that entry.
     *
     * @param voters the voters of group 0, which may still include members that were replaced before
     */
    static void requireMajorityKept(List<Long> voters, Members next) {
        int majority = voters.size() / 2 + 1;
        if (voters.stream().filter(next::contains).count() < majority) {
            throw refused(
                    Kind.UNHEALTHY,
                    "fewer than " + majority + " of " + voters.size() + " voters would keep their disks: start this"
                            + " node with its data directory, or wait until an earlier replacement is complete");
        }
    }

    private static ClusterMember require(long id, Members present) {
        return present.find(id)
                .orElseThrow(() -> refused(Kind.MEMBER_NOT_FOUND, "there is no member " + Long.toHexString(id)));
    }

    /**
     * Refuses the id of a removed member, so that a repeated request cannot bring back a member that was removed
     * meanwhile.
     */
    private static void requireNew(long id, Members present) {
        if (present.removed().contains(id)) {
            throw refused(Kind.MEMBER_NOT_FOUND, "member " + Long.toHexString(id) + " was added and removed again");
        }
    }

    private static void requireUnused(String peerUrl, long except, Members present) {
        present.at(peerUrl).filter(member -> member.id() != except).ifPresent(member -> {
            throw refused(Kind.PEER_URL_EXISTS, "member " + member + " has this URL");
        });
    }

    private static int started(Members members, Health health) {
        return (int) members.voters().stream()
                .filter(member -> health.isStarted(member.id()))
                .count();
    }

    private static int connected(Members members, Health health) {
        return (int) members.voters().stream()
                .filter(member -> health.isRunning(member.id()))
                .count();
    }

    private static ReplicationException notEnoughStarted(int majority) {
        return refused(Kind.NOT_ENOUGH_STARTED, "fewer than " + majority + " voters would have started");
    }

    private static ReplicationException unhealthy(int majority) {
        return refused(Kind.UNHEALTHY, "fewer than " + majority + " voters would be connected");
    }

    private static ReplicationException refused(Kind kind, String reason) {
        return new ReplicationException(kind, reason);
    }
}

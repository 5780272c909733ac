package io.mandate.server.raft.membership;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.Members;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Computes the next change that brings one group's Raft configuration closer to the target {@link Members}. It works
 * from any configuration, so a new leader can continue what an earlier one began.
 *
 * <ol>
 *   <li>A new member is first added as a learner. It counts for nothing until it has caught up, so a member that never
 *       starts, or whose address is wrong, harms nothing.
 *   <li>A voter that is not in the target is removed, unless the remaining voters would be fewer than a majority of the
 *       target's voters, because acknowledged writes would then be on too few disks. A leaving voter that is not in
 *       sync is removed first, and even below that limit if the size of the majority stays the same. While it remains,
 *       one more fault, such as the failure of its successor, could stop the group for good.
 *   <li>A learner that is a voter in the target is promoted as soon as it is in sync.
 * </ol>
 *
 * Each step adds or removes one voter at most (thesis §4.1).
 */
final class ReconfigurationSteps {
    private ReconfigurationSteps() {}

    /** Returns the next configuration, or the present one if nothing needs to change or can change yet. */
    static Configuration next(Configuration present, Members members, long leader, LongPredicate inSync) {
        Configuration next = present.with(members);
        for (long learner : present.learners()) {
            if (!members.contains(learner)) {
                next = next.without(learner);
            }
        }
        for (ClusterMember member : members.list()) {
            if (!next.isMember(member.id()) && next.members().size() < Configuration.MEMBERS_MAX) {
                next = next.withLearner(member.id());
            }
        }
        List<Long> voters = present.voters();
        Optional<Long> absent = voters.stream()
                .filter(voter -> !members.contains(voter) && voter != leader && !inSync.test(voter))
                .findFirst();
        Optional<Long> leaving = absent.or(() -> voters.stream()
                .filter(voter -> !members.contains(voter))
                .min(Comparator.comparing(voter -> voter == leader))); // the leader last, as the others then elect one
        boolean enoughRemain = voters.size() - 1 > members.voters().size() / 2;
        boolean majorityStays = voters.size() > 1 && voters.size() % 2 == 1;
        if (leaving.isPresent() && (enoughRemain || (absent.isPresent() && majorityStays))) {
            return next.without(leaving.get());
        }
        for (ClusterMember member : members.voters()) {
            if (present.learners().contains(member.id()) && inSync.test(member.id())) {
                return next.withVoter(member.id());
            }
        }
        return next;
    }

    /**
     * Whether a group has carried out the change of a member: its target is {@code decided} or a later version, and the
     * member votes in the group exactly if it is a voter in that target.
     */
    static boolean hasFollowed(Configuration present, long member, Members decided) {
        Members members = Members.of(present);
        boolean shallVote = members.find(member).filter(ClusterMember::voter).isPresent();
        return members.version() >= decided.version() && present.isVoter(member) == shallVote;
    }

    /** Whether a group has reached the target: it has exactly these members, each in its intended role. */
    static boolean isDone(Configuration present, Members members) {
        return Members.of(present).version() == members.version()
                && present.members().size() == members.list().size()
                && members.list().stream()
                        .allMatch(member -> member.voter()
                                ? present.isVoter(member.id())
                                : present.learners().contains(member.id()));
    }
}

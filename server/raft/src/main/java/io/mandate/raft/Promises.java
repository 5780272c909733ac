package io.mandate.raft;

import io.mandate.raft.Message.RollbackCheck;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the highest term and the last committed entry that each member is known to have had on its disk, to detect
 * a disk that was rolled back to an older image.
 *
 * <p>These facts are sent to the member as a {@link RollbackCheck}, and the member compares them with its present
 * state. A healthy member never loses either, so a delayed message causes no false alarm. The leader shares the facts
 * with all voters, so that they survive its failure. Only {@link #ofAll} survives a restart of all members.
 */
final class Promises {
    /** With this many members on record, those that have left the group are dropped. */
    private static final int KEPT_MAX = 2 * Configuration.MEMBERS_MAX;

    private record Promise(long term, Position acknowledged) {}

    private static final Promise NONE = new Promise(0, Position.ZERO);

    private final RaftCore core;
    private final RaftLog log;
    private final long self;
    private final Map<Long, Promise> known = new TreeMap<>();
    private boolean hasNews;

    /** The cached result of {@link #ofAll()}; null if it must be computed again. */
    private @Nullable Position ofAll;

    Promises(RaftCore core, RaftLog log, long self) {
        this.core = core;
        this.log = log;
        this.self = self;
    }

    /** Records that a member has had this term and this committed entry on its disk. */
    void note(long member, long term, Position acknowledged) {
        Promise before = known.getOrDefault(member, NONE);
        boolean longer = acknowledged.index() > before.acknowledged().index();
        if (longer || term > before.term()) {
            if (known.size() >= KEPT_MAX) {
                known.keySet().retainAll(log.configuration().members());
            }
            known.put(
                    member, new Promise(Math.max(term, before.term()), longer ? acknowledged : before.acknowledged()));
            hasNews = true;
            ofAll = null;
        }
    }

    /**
     * Returns a committed entry that all members have acknowledged, and since which the members have not changed;
     * otherwise {@link Position#ZERO}.
     */
    Position ofAll() {
        if (ofAll == null) {
            Position least = log.position(log.committedIndex());
            for (long member : log.configuration().members()) {
                Position acknowledged = known.getOrDefault(member, NONE).acknowledged();
                least = member != self && acknowledged.index() < least.index() ? acknowledged : least;
            }
            ofAll = log.hasSameMembersSince(least) ? least : Position.ZERO;
        }
        return ofAll;
    }

    /**
     * Restores the value that {@link #ofAll()} had before a restart, unless the members have changed since that entry.
     */
    void noteOfAll(Position acknowledged) {
        if (log.hasSameMembersSince(acknowledged)) {
            log.configuration().members().forEach(member -> note(member, acknowledged.term(), acknowledged));
        }
    }

    /** Sends a member the rollback checks for all members on record, including itself. */
    void tell(long to) {
        known.forEach((member, promise) ->
                core.send(new RollbackCheck(self, to, core.term(), member, promise.term(), promise.acknowledged())));
    }

    /** Sends the rollback checks to all other voters, if anything has changed since the last time. */
    void share() {
        if (hasNews) {
            hasNews = false;
            for (long voter : log.configuration().voters()) {
                if (voter != self) {
                    tell(voter);
                }
            }
        }
    }

    /**
     * Whether the check proves a rollback: the member once had a later term, or an entry beyond both its log and what
     * it knows to be possibly lost.
     */
    static boolean isBroken(RollbackCheck rollbackCheck, HardState hardState, Position last) {
        return rollbackCheck.seenTerm() > hardState.term()
                || !hardState.ifLost(last).possiblyLost().isUpToDateWith(rollbackCheck.acknowledged());
    }
}

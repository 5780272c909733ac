package io.mandate.raft;

import io.mandate.raft.Message.Reminder;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the other members are known to have had on their disks: a term, and a committed entry. A healthy member loses
 * neither, so a {@link Reminder} of them is true however late it arrives. It is the reminded member that compares, with
 * its present state; a peer would have to judge by messages that may be old.
 *
 * <p>The leader passes this on, so that it outlives the leader. Only {@link #ofAll} outlives a restart of all members.
 */
final class Promises {
    /** Above this, those of members that have left are dropped. */
    private static final int KEPT_MAX = 2 * Configuration.MEMBERS_MAX;

    private record Promise(long term, Position acknowledged) {}

    private static final Promise NONE = new Promise(0, Position.ZERO);

    private final RaftCore core;
    private final RaftLog log;
    private final long self;
    private final Map<Long, Promise> known = new TreeMap<>();
    private boolean hasNews;

    /** Null if it must be computed anew. */
    private @Nullable Position ofAll;

    Promises(RaftCore core, RaftLog log, long self) {
        this.core = core;
        this.log = log;
        this.self = self;
    }

    /** A member has had this term and this committed entry on its disk. */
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

    /** A committed entry that all who were members as of that entry have acknowledged, or {@link Position#ZERO}. */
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

    /** Takes what {@link #ofAll} was before a restart. */
    void noteOfAll(Position acknowledged) {
        if (log.hasSameMembersSince(acknowledged)) {
            log.configuration().members().forEach(member -> note(member, acknowledged.term(), acknowledged));
        }
    }

    /** Tells a member what is known of it, and of all others. */
    void tell(long to) {
        known.forEach((member, promise) ->
                core.send(new Reminder(self, to, core.term(), member, promise.term(), promise.acknowledged())));
    }

    /** Tells the other voters, if there is news since the last time. */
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

    /** Whether a member with this ballot and this last entry has lost more than its doubt explains. */
    static boolean isBroken(Reminder reminder, Ballot ballot, Position last) {
        return reminder.seenTerm() > ballot.term()
                || !ballot.ifLost(last).doubt().isUpToDateWith(reminder.acknowledged());
    }
}

package io.mandate.raft;

import java.util.HashSet;
import java.util.Set;

/**
 * Delays the first campaign of a member that has just started until it has heard from each connected voter. Its disk
 * may have been rolled back to an older image, and only a {@link Message.RollbackCheck} from a peer can reveal that.
 * The wait ends when a leader is known, or after a few election timeouts. Members that are down are not waited for.
 */
final class FirstWords {
    /**
     * The longest wait, in election timeouts. It is enough for a member that started at the same time to load its data,
     * unless the data are very large.
     */
    private static final int WAIT_TIMEOUTS_MAX = 5;

    private final Set<Long> heard = new HashSet<>();
    private final Set<Long> silent = new HashSet<>();
    private final long endNanos;
    private boolean over;

    FirstWords(long electionTimeoutNanos, long nowNanos) {
        this.endNanos = nowNanos + WAIT_TIMEOUTS_MAX * electionTimeoutNanos;
    }

    void connected(long member) {
        if (!over && !heard.contains(member)) {
            silent.add(member);
        }
    }

    void died(long member) {
        silent.remove(member);
    }

    /** The member has sent its rollback checks. Returns whether it was waited for. */
    boolean heard(long member) {
        return !over && heard.add(member) && silent.remove(member);
    }

    /** Ends the wait because a leader is known, whose rollback checks are the most recent. */
    void end() {
        over = true;
    }

    boolean areAwaited(Configuration configuration, long nowNanos) {
        return !over && nowNanos - endNanos < 0 && silent.stream().anyMatch(configuration::isVoter);
    }
}

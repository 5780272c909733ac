package io.mandate.raft;

import java.util.HashSet;
import java.util.Set;

/**
 * The members that run, and have said nothing since this member's start. It may have started on an older image, and one
 * of them may have the proof, so it begins no election yet. The wait is short, and nobody waits for a member that is
 * down.
 */
final class FirstWords {
    /** Enough for a member that has started at the same time to load its data, unless these are very large. */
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

    /** The member has sent its reminders. Returns whether it was waited for. */
    boolean heard(long member) {
        return !over && heard.add(member) && silent.remove(member);
    }

    /** A leader is known, whose reminders are the latest. */
    void end() {
        over = true;
    }

    boolean areAwaited(Configuration configuration, long nowNanos) {
        return !over && nowNanos - endNanos < 0 && silent.stream().anyMatch(configuration::isVoter);
    }
}

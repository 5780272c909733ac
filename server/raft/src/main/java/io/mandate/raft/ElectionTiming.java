package io.mandate.raft;

import java.util.List;
import java.util.random.RandomGenerator;

/** How long a member waits before it campaigns. */
final class ElectionTiming {
    /**
     * How long the first candidate waits after a leader has died, so that the other members have noticed the death too.
     */
    private static final long FIRST_CANDIDATE_NANOS = 10_000_000;

    /**
     * The delay between two candidates, so that the first has won before the second campaigns, even on a busy machine
     * where it must wait for a CPU.
     */
    private static final long NEXT_CANDIDATE_NANOS = 200_000_000;

    /** Caps, in election timeouts, the extra time that {@link #extensionNanos} allows for the other members' disks. */
    private static final int SLOW_VOTE_TIMEOUTS_MAX = 10;

    private final RaftOptions options;
    private final RandomGenerator random;

    /** Until this time the member campaigns after only a short wait, because it knows that there is no leader. */
    private long hastyUntilNanos;

    /** When the member has last learned of a new term. */
    private long termBeganNanos;

    /** The time of the earliest change of the hard state that is not durable yet. */
    private long writeBeganNanos;

    ElectionTiming(RaftOptions options, RandomGenerator random, long nowNanos) {
        this.options = options;
        this.random = random;
        this.hastyUntilNanos = nowNanos;
        this.termBeganNanos = nowNanos;
    }

    /** Returns a new random election timeout (§3.4), which is short after {@link #hasten}. */
    long nextWaitNanos(long nowNanos) {
        return hastyUntilNanos - nowNanos > 0
                ? FIRST_CANDIDATE_NANOS + random.nextLong(NEXT_CANDIDATE_NANOS)
                : options.electionTimeoutNanos() + random.nextLong(options.electionTimeoutNanos());
    }

    /** Shortens the waits for the duration of one election timeout, because there is known to be no leader. */
    void hasten(long nowNanos) {
        hastyUntilNanos = nowNanos + options.electionTimeoutNanos();
    }

    /**
     * Returns how long {@code member} waits before it campaigns. The candidates campaign one after the other, so that
     * they do not split the vote.
     */
    long staggeredNanos(List<Long> candidates, long member) {
        int rank = Math.floorMod(candidates.indexOf(member) - options.candidateOffset(), candidates.size());
        return FIRST_CANDIDATE_NANOS + rank * NEXT_CANDIDATE_NANOS;
    }

    /** Whether {@link #hasten} should be called: the waits are not short already, and no term has just begun. */
    boolean mayHasten(long nowNanos) {
        return nowNanos - hastyUntilNanos >= 0 && nowNanos - termBeganNanos >= NEXT_CANDIDATE_NANOS;
    }

    void leaderFound(long nowNanos) {
        hastyUntilNanos = nowNanos;
    }

    void termBegan(long nowNanos) {
        termBeganNanos = nowNanos;
    }

    void writeBegan(long nowNanos) {
        writeBeganNanos = nowNanos;
    }

    /**
     * Returns how much to extend the election timeout now that the hard state is durable. The duration of the write is
     * added twice: it must not count against the timeout, and the other members may need as long to write their votes.
     */
    long extensionNanos(long nowNanos) {
        long writeNanos = nowNanos - writeBeganNanos;
        return writeNanos + Math.min(writeNanos, SLOW_VOTE_TIMEOUTS_MAX * options.electionTimeoutNanos());
    }
}

package io.mandate.raft;

import java.util.List;
import java.util.random.RandomGenerator;

/** How long a member waits before it campaigns. */
final class ElectionTiming {
    /** The delay of the first candidate after a leader has died: the others must have noticed it too. */
    private static final long FIRST_CANDIDATE_NANOS = 10_000_000;

    /**
     * The delay between two candidates, so that the first has won before the second stands, also on a busy machine,
     * where it waits for a core.
     */
    private static final long NEXT_CANDIDATE_NANOS = 200_000_000;

    /** How many election timeouts a member allows for the others' disks, after its own has hung for longer. */
    private static final int SLOW_VOTE_TIMEOUTS_MAX = 10;

    private final RaftOptions options;
    private final RandomGenerator random;

    /** Until then the member stands after a short time, as there is known to be no leader. */
    private long hastyUntilNanos;

    /** When the member has last learned of a new term. */
    private long termBeganNanos;

    /** When the hard state has changed that is not durable yet, or the first of several. */
    private long writeBeganNanos;

    ElectionTiming(RaftOptions options, RandomGenerator random, long nowNanos) {
        this.options = options;
        this.random = random;
        this.hastyUntilNanos = nowNanos;
        this.termBeganNanos = nowNanos;
    }

    /** A new random wait (§3.4). */
    long nextWaitNanos(long nowNanos) {
        return hastyUntilNanos - nowNanos > 0
                ? FIRST_CANDIDATE_NANOS + random.nextLong(NEXT_CANDIDATE_NANOS)
                : options.electionTimeoutNanos() + random.nextLong(options.electionTimeoutNanos());
    }

    /** There is known to be no leader, so waits are short for an election timeout. */
    void hasten(long nowNanos) {
        hastyUntilNanos = nowNanos + options.electionTimeoutNanos();
    }

    /** The wait of one of these candidates, who stand one after the other so that they do not split the vote. */
    long staggeredNanos(List<Long> candidates, long member) {
        int rank = Math.floorMod(candidates.indexOf(member) - options.candidateOffset(), candidates.size());
        return FIRST_CANDIDATE_NANOS + rank * NEXT_CANDIDATE_NANOS;
    }

    /** Whether the member is not in a hurry already, and no election has just begun. */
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
     * What to add to the wait now that the hard state is durable. The write does not count against the timeout, and the
     * others may need as long for their votes.
     */
    long extensionNanos(long nowNanos) {
        long writeNanos = nowNanos - writeBeganNanos;
        return writeNanos + Math.min(writeNanos, SLOW_VOTE_TIMEOUTS_MAX * options.electionTimeoutNanos());
    }
}

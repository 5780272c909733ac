package io.mandate.election.guard.http;

import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The object guard's exponential backoff with jitter. It keeps conflicting writers from colliding again, and reduces
 * the load on a failing server.
 */
final class Pauses {
    private static final Backoff CONFLICTS = Backoff.between(Duration.ofMillis(2), Duration.ofMillis(100));

    /**
     * The backoff after a lost response. It starts short, because later writes can push the write's id out of the
     * object's {@link Lineage}, and the outcome then stays unknown. Eight pauses add up to more than two seconds on
     * average.
     */
    private static final Backoff LOSSES = Backoff.between(Duration.ofMillis(4), Duration.ofSeconds(1));

    /**
     * The upper bound of the first pause after a failed round of {@link PreconditionProof}, as a multiple of that
     * round's duration. A failed round has at least two requests, and a complete round has nine, so about four failed
     * rounds take as long as a complete round.
     */
    private static final long ROUNDS_PER_PAUSE = 4;

    private static final long ROUNDS_PER_PAUSE_MAX = 128;
    private static final long ROUND_NANOS_MAX = 2_000_000_000;

    private Pauses() {}

    static long afterConflict(int conflicts, RandomGenerator random) {
        return CONFLICTS.pauseUpToBound(conflicts - 1, random).toNanos();
    }

    /**
     * Returns the pause after another process has disturbed a round of {@link PreconditionProof}. Concurrent rounds can
     * all fail, so the pause scales with the duration of the failed round, to leave time for a complete one however
     * slow the server is.
     */
    static long afterSpoiledRound(int rounds, long roundNanos, RandomGenerator random) {
        long unitNanos = Math.min(roundNanos, ROUND_NANOS_MAX);
        return Backoff.ofNanos(ROUNDS_PER_PAUSE * unitNanos, ROUNDS_PER_PAUSE_MAX * unitNanos)
                .pauseUpToBound(rounds - 1, random)
                .toNanos();
    }

    static long afterLoss(int losses, RandomGenerator random) {
        return LOSSES.pauseUpToBound(2 * (losses - 1), random).toNanos();
    }

    /** Returns the message for an operation that is abandoned because too many responses were lost. */
    static String givenUp(String why, int losses) {
        return why + ", after " + losses + " tries: check that the server can be reached";
    }
}

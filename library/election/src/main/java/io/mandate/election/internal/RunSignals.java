package io.mandate.election.internal;

import io.mandate.election.Run;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The callbacks by which the work of an exactly-once job reports its progress to the schedule that runs it. The work
 * looks this object up by its {@link Run}, because frameworks and the application's own wrappers pass the run on. The
 * methods are called on the work's threads.
 */
public abstract class RunSignals {
    private static final Map<Run, RunSignals> IN_PROGRESS = new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();

    private volatile boolean makesWay;

    /** Is told which piece a run is in. */
    public interface PieceLog {
        PieceLog NONE = new PieceLog() {};

        default void begins(String piece) {}

        default void ends(String piece, boolean isDone) {}

        /** The work of a piece that runs at most once has thrown, or was cut off in an earlier attempt. */
        default void lost(String piece) {}
    }

    /** Returns the signals of a run; empty for a run that no schedule has begun, such as a run that a test has made. */
    public static Optional<RunSignals> of(Run run) {
        return Optional.ofNullable(IN_PROGRESS.get(run));
    }

    /** Registers this object for the run, so that the work can find it until {@link #close}. */
    public final void open(Run run) {
        IN_PROGRESS.put(run, this);
    }

    public final void close(Run run) {
        IN_PROGRESS.remove(run);
    }

    /**
     * Reports that the run begins to wait for a permit to use the pool. The wait counts towards no time limit.
     *
     * @param beforeWork whether none of the job's work has run. If the run ends while it waits, the run then does not
     *     count as an attempt
     */
    public abstract void waits(boolean beforeWork);

    /**
     * Reports that the wait for the connection pool is over.
     *
     * @throws InterruptedException if the work may not begin any more
     */
    public abstract void goesOn() throws InterruptedException;

    /** Reports that the run has committed a piece that no earlier attempt had committed. */
    public abstract void advanced();

    /**
     * Returns whether the run should stop before its next piece. The run then throws, and another instance continues
     * the slot.
     */
    public boolean yields() {
        return false;
    }

    /**
     * Whether an operator has requested this further attempt, so that other slots may have run since the first attempt.
     */
    public abstract boolean isResumed();

    /** Reports that the work skips what its slot has committed. */
    public void countsOnce() {}

    /** Returns after how long the run counts as slow; empty if its job has no successful run to compare with. */
    public Optional<Duration> slowAfter() {
        return Optional.empty();
    }

    /** Asks the store whether another candidate is in the election. Completes with false if the store fails. */
    public CompletableFuture<Boolean> hasOtherCandidate() {
        return CompletableFuture.completedFuture(false);
    }

    /** Completes when the run is to stop waiting for a framework's thread, because the framework has shut down. */
    public CompletableFuture<Boolean> abandoned() {
        return abandoned;
    }

    /** Notes that the run's instance hands over, or has lost its term. */
    public final void makeWay() {
        makesWay = true;
    }

    /** Whether the run must not begin to wait, because a run that waits has been withdrawn already. */
    public final boolean makesWay() {
        return makesWay;
    }

    public PieceLog pieces() {
        return PieceLog.NONE;
    }
}

package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Run;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.operations.OperationNumbers;
import io.mandate.election.internal.jdbc.turns.RunTurn;
import io.mandate.election.internal.run.RunContext;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections of one run of an exactly-once job share: its latest {@link Unit}, the lanes that its
 * transactions hold, its turn at the pool, and its failures. Thread-safe.
 */
final class RunFence {
    /** The transaction of the slot, or of a piece. */
    static final class Unit {
        /**
         * How long writes stay refused for the tasks that a failed unit has handed to other threads. A task that lives
         * longer may be doing unrelated work by then.
         */
        private static final long AFTERMATH_NANOS = 60_000_000_000L;

        private volatile boolean isOpen = true;
        private volatile @Nullable Long failedNanos;

        void end(boolean hasCommitted) {
            if (isOpen && !hasCommitted) {
                failedNanos = System.nanoTime();
            }
            isOpen = false;
        }

        /**
         * Returns whether a retry of this unit would repeat a write that another transaction commits now. That is so
         * while the unit is open, and for {@link #AFTERMATH_NANOS} after it has failed.
         */
        boolean mayBeRepeated() {
            if (isOpen) {
                return true;
            }
            Long failed = failedNanos;
            return failed != null && System.nanoTime() - failed < AFTERMATH_NANOS;
        }
    }

    final Run run;
    final JobDatabase database;
    final boolean inPieces;
    final RunTurn turn;
    final RunLanes lanes;
    final RunFailures failures;

    /** Whether the run's own thread is within {@code Unguarded.run}. */
    volatile boolean isUnguarded = RunContext.current().isUnguarded();

    private volatile boolean isInUnit;
    private volatile boolean isOver;
    private volatile @Nullable Unit unit;

    /** Null unless this is the state of one thread among several whose pieces run side by side. */
    final @Nullable OperationNumbers numbers;

    /** Creates the state for this thread, which runs pieces of the same run beside others. */
    RunFence(RunFence ofRun, OperationNumbers numbers) {
        this.run = ofRun.run;
        this.database = ofRun.database;
        this.inPieces = true;
        this.lanes = ofRun.lanes;
        this.turn = new RunTurn(run, database.dataSource, database.transactionsMax, false);
        this.failures = ofRun.failures;
        this.numbers = numbers;
    }

    RunFence(Run run, JobDatabase database, boolean inPieces, RunFailures.Refusals refusals) {
        this.numbers = null;
        this.run = run;
        this.database = database;
        this.inPieces = inPieces;
        this.lanes = new RunLanes(database.lanesOfTasks, run.term());
        this.turn = new RunTurn(run, database.dataSource, database.transactionsMax, true);
        this.failures = new RunFailures(run.job(), refusals);
    }

    /** Returns the latest unit; null if none has passed the fence. */
    @Nullable
    Unit unit() {
        return unit;
    }

    boolean hasOpenUnit() {
        Unit latest = unit;
        return latest != null && latest.isOpen;
    }

    /**
     * Whether the job has pieces and none of them is running. A piece counts as running until the listeners of its
     * transaction have run.
     */
    boolean isBetweenPieces() {
        return inPieces && !isInUnit;
    }

    /** Notes that the slot or a piece is about to begin its transaction. */
    void enterUnit() {
        isInUnit = true;
    }

    /** Notes that the transaction of the slot or piece has passed the fence. */
    Unit openUnit() {
        Unit opened = new Unit();
        unit = opened;
        return opened;
    }

    /**
     * Ends the unit as failed if it is still open, because after a failed rollback a framework may never close the
     * connection.
     */
    void leaveUnit() {
        Unit latest = unit;
        if (latest != null) {
            latest.end(false);
        }
        isInUnit = false;
    }

    boolean isOver() {
        return isOver;
    }

    void end() {
        isOver = true;
        turn.end();
    }

    GuardException refuseForTenant(String write, String tenant) {
        return failures.refuse(
                write,
                "it is meant for " + tenant + ". " + (inPieces ? "Make" : "Give the job a Pieces parameter, make")
                        + " each tenant a piece, and choose the tenant before the call of pieces.once(…)",
                null);
    }

    /** Whether an earlier run has begun this run's slot. */
    boolean isRepeated() {
        return run.attempt() > 1;
    }
}

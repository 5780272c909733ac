package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.SetbackException;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections of one run of a guarded job share: its latest {@link Unit}, the {@link Lanes} that its
 * transactions hold, and what has gone wrong. Thread-safe.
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

    /** Whether the run's own thread is within {@link Unguarded#run}. */
    final AtomicBoolean isDeclared = Unguarded.declarationOfThisThread();

    /**
     * Whether the job has pieces and none of them is running. A piece counts as running until the listeners of its
     * transaction have run.
     */
    volatile boolean isBetweenPieces;

    volatile boolean isOver;
    volatile @Nullable Unit unit;

    /** The run's latest fenced transaction whose rollback has failed; null if there is none. */
    volatile @Nullable GuardedTransaction lost;

    /**
     * Why a transaction could not get a connection or pass the fence; null if no such failure is recorded. The job's
     * work cannot have caused this failure.
     */
    volatile @Nullable Exception failureToBegin;

    private final BitSet lanes = new BitSet();
    private volatile @Nullable UnguardedWriteException refusal;

    RunFence(Run run, JobDatabase database, boolean inPieces) {
        this.run = run;
        this.database = database;
        this.inPieces = inPieces;
        this.isBetweenPieces = inPieces;
        this.turn = new RunTurn(run, database);
    }

    boolean hasOpenUnit() {
        Unit latest = unit;
        return latest != null && latest.isOpen;
    }

    synchronized int takeLane() {
        int lane = Math.min(lanes.nextClearBit(0), Lanes.COUNT - 1);
        lanes.set(lane);
        return lane;
    }

    synchronized void releaseLane(int lane) {
        lanes.clear(lane);
    }

    /**
     * Returns the exception that refuses a statement, and remembers the first such refusal. A run that catches the
     * exception would otherwise succeed without that write.
     */
    synchronized UnguardedWriteException refuse(String statement, String why, @Nullable SQLException cause) {
        UnguardedWriteException refused = new UnguardedWriteException(
                "job '" + run.job() + "' may not run \"" + SqlText.beginning(statement) + "\": " + why, cause);
        if (refusal == null) {
            refusal = refused;
        }
        return refused;
    }

    UnguardedWriteException refuseForTenant(String write, String tenant) {
        return refuse(
                write,
                "it is meant for " + tenant + ". " + (inPieces ? "Make" : "Give the job a Pieces parameter, make")
                        + " each tenant a piece, and choose the tenant before the call of pieces.once(…)",
                null);
    }

    /**
     * Wraps a failure so that the schedule can tell how to retry: as a {@link DatabaseOutageException}, as a
     * {@link SetbackException}, or not at all. It is an outage only if the run could not begin a transaction and has
     * begun no unit before, because one tenant's database that is down must not stop the other tenants. An outage that
     * begins within a transaction counts as a setback, and the next attempt detects the outage.
     */
    Exception explained(Exception failure) {
        if (failureToBegin != null && unit == null) {
            return new DatabaseOutageException(run.job(), failure);
        }
        return failureToBegin != null || lost != null || SqlFailures.mayPass(failure)
                ? new SetbackException(run.job(), failure)
                : failure;
    }

    void requireNoRefusal() {
        UnguardedWriteException first = refusal;
        if (first != null) {
            throw first;
        }
    }
}

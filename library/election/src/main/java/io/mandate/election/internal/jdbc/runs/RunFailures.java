package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.HoldUpException;
import io.mandate.election.internal.SetbackException;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** What has gone wrong in one run of an exactly-once job, and what that means for its next attempt. Thread-safe. */
public final class RunFailures {
    /** Makes the exception with which the public API refuses a write. */
    @FunctionalInterface
    public interface Refusals {
        GuardException of(String message, @Nullable Throwable cause);
    }

    private final String job;
    private final Refusals refusals;
    private volatile @Nullable GuardException refusal;

    /** The run's latest fenced transaction whose rollback has failed; null if there is none. */
    private volatile @Nullable GuardedTransaction lost;

    /** Whether a transaction could not pass the fence. The job's work cannot have caused that. */
    private volatile boolean hasFailedToBegin;

    private volatile boolean hasLostOwnSession;
    private volatile boolean hasBorrowed;
    private volatile boolean hasFailedToBorrow;
    private volatile boolean hasDonePiece;
    private volatile boolean wasHeldUp;

    /** The exceptions with which other databases have refused a connection or the fence. */
    private final Set<Throwable> elsewhere =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    RunFailures(String job, Refusals refusals) {
        this.job = job;
        this.refusals = refusals;
    }

    /**
     * Returns the exception that refuses a statement, and remembers the first such refusal. A run that catches the
     * exception would otherwise succeed without that write.
     */
    synchronized GuardException refuse(String statement, String why, @Nullable SQLException cause) {
        GuardException refused =
                refusals.of("job '" + job + "' may not run \"" + SqlText.beginning(statement) + "\": " + why, cause);
        if (refusal == null) {
            refusal = refused;
        }
        return refused;
    }

    boolean hasRefusal() {
        return refusal != null;
    }

    void requireNoRefusal() {
        GuardException first = refusal;
        if (first != null) {
            throw first;
        }
    }

    /** Notes that a transaction could not pass the fence in the job's own database. */
    void failedToBegin() {
        hasFailedToBegin = true;
    }

    /** Notes that the database has answered, although the transaction has not passed the fence. */
    void wasAnswered() {
        hasFailedToBegin = false;
    }

    /** Notes that the job's own data source has given the run a connection. */
    void borrowed() {
        hasBorrowed = true;
    }

    /** Notes that the job's own data source has given no connection. */
    void failedToBorrow() {
        hasFailedToBorrow = true;
    }

    /** Notes a failure to get a connection or to pass the fence, on another data source or thread. */
    void failedElsewhere(Exception failure) {
        elsewhere.add(failure);
    }

    /** Notes that a piece of the slot has committed, in this attempt or in an earlier one. */
    void pieceIsDone() {
        hasDonePiece = true;
    }

    /** Notes that the slot or a piece has rolled back after another transaction had made one of its statements fail. */
    void wasHeldUp() {
        wasHeldUp = true;
    }

    /** Notes that a statement or a rollback has found its session in the job's own database gone. */
    void lostOwnSession() {
        hasLostOwnSession = true;
    }

    void lostSession(GuardedTransaction transaction) {
        lost = transaction;
    }

    /** Throws the guard's refusal if a successor has ended one of the run's sessions. */
    void requireNoSuccessor(Exception failure) {
        GuardedTransaction transaction = lost;
        if (transaction != null) {
            transaction.sessionLost(failure);
        }
    }

    /**
     * Wraps a failure so that the schedule can tell how to retry. The first of these applies:
     *
     * <ol>
     *   <li>It is an outage if the job's data source has given no connection at all, or no unit has passed its fence.
     *       Otherwise that data source may route to several databases, of which one is down.
     *   <li>The run was held up if another transaction was in its way. It was also held up if it could not use another
     *       database, unless a piece is done, because a tenant that is gone must not stop the others.
     *   <li>Any other failure of a database that may pass is a setback. That includes the loss of the job's own
     *       session, which the job itself may cause every time. If an outage has caused it, the next attempt detects
     *       that.
     * </ol>
     */
    Exception explained(Exception failure, boolean hasBegunUnit) {
        if (isOutage(hasBegunUnit)) {
            return new DatabaseOutageException(job, failure);
        } else if (wasHeldUp || SqlFailures.isContention(failure)) {
            return new HoldUpException(job, "was blocked by another transaction", failure);
        } else if (lacksDatabase(failure)) {
            return hasDonePiece
                    ? new SetbackException(job, failure)
                    : new HoldUpException(job, "could not use a database", failure);
        }
        return lost != null || SqlFailures.mayPass(failure) ? new SetbackException(job, failure) : failure;
    }

    private boolean isOutage(boolean hasBegunUnit) {
        return (hasFailedToBorrow && !hasBorrowed) || (hasFailedToBegin && !hasBegunUnit);
    }

    private boolean lacksDatabase(Exception failure) {
        return hasFailedToBegin
                || hasFailedToBorrow
                || SqlFailures.causes(failure).anyMatch(elsewhere::contains)
                || SqlFailures.couldNotConnect(failure)
                || (!hasLostOwnSession && SqlFailures.isWithoutConnection(failure));
    }
}

package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.SetbackException;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** What has gone wrong in one run of a guarded job, and what that means for its next attempt. Thread-safe. */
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

    /** Whether a transaction could not get a connection or pass the fence. The job's work cannot have caused that. */
    private volatile boolean hasFailedToBegin;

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

    void requireNoRefusal() {
        GuardException first = refusal;
        if (first != null) {
            throw first;
        }
    }

    /** Notes that a transaction could not get a connection, or could not pass the fence. */
    void failedToBegin() {
        hasFailedToBegin = true;
    }

    /** Notes that the database has answered, although the transaction has not passed the fence. */
    void wasAnswered() {
        hasFailedToBegin = false;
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
     * Wraps a failure so that the schedule can tell how to retry: as a {@link DatabaseOutageException}, as a
     * {@link SetbackException}, or not at all. It is an outage only if the run could not begin a transaction and has
     * begun no unit before, because one tenant's database that is down must not stop the other tenants. An outage that
     * begins within a transaction counts as a setback, and the next attempt detects the outage.
     */
    Exception explained(Exception failure, boolean hasBegunUnit) {
        if (hasFailedToBegin && !hasBegunUnit) {
            return new DatabaseOutageException(job, failure);
        }
        return hasFailedToBegin || lost != null || SqlFailures.mayPass(failure)
                ? new SetbackException(job, failure)
                : failure;
    }
}

package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.loan.Loan;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.spi.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a guarded write in a transaction that the guard manages. It lends the connection of a
 * {@link GuardedTransaction} to the work, and finds out whether the work has committed by itself. Confined to its
 * thread. The outcome is classified as follows:
 *
 * <pre>
 * written       the fence still had this transaction's mark after the work, and the commit returned
 * not written   the commit was not sent, or the database answered that it rolled back; and the work committed nothing
 * unknown       everything else
 * </pre>
 */
final class Attempt {
    /** The body of a write, which runs after the transaction has passed the fence. */
    interface Step<T extends @Nullable Object> {
        T run(Attempt attempt) throws Exception;
    }

    private final Transaction transaction;
    private final GuardedTransaction guarded;
    private final String resource;
    private final Term term;
    private final Loan loan;

    Attempt(Transaction transaction, GuardedTransaction guarded, String resource, Term term) {
        this.transaction = transaction;
        this.guarded = guarded;
        this.resource = resource;
        this.term = term;
        this.loan = new Loan(transaction.connection());
    }

    /** Runs the user's work on the restricted connection. May be called at most once for each attempt. */
    <T extends @Nullable Object> T lend(GuardedWork<Connection, T> work) throws Exception {
        T result;
        try {
            result = work.run(loan.connection());
        } finally {
            loan.end();
        }
        loan.continuity().settle();
        return result;
    }

    /** As {@link #lend}, unless an operation with this id was done before. */
    String lendOnce(String id, GuardedWork<Connection, String> operation) throws Exception {
        return guarded.once(id, own -> lend(operation));
    }

    /**
     * Runs the step and commits. A normal return means that the write took effect. Every exception except
     * {@link OutcomeUnknownException} means that nothing was written.
     */
    <T extends @Nullable Object> T run(Step<T> step) throws Exception {
        guarded.begin(transaction);
        try {
            T result = step.run(this);
            term.requireValid(Duration.ZERO);
            requireWhole();
            guarded.commit(transaction);
            return result;
        } catch (OutcomeUnknownException unknown) {
            throw unknown;
        } catch (Exception failure) {
            throw judged(failure);
        }
    }

    private void requireWhole() throws SQLException {
        // The fence's mark is no proof if the work may have committed and has then lost a conflict. A committed mark
        // survives the rollback after the conflict, and so cannot reveal that rollback.
        boolean markMayDeceive = loan.continuity().isInDoubt() && loan.hasLostAConflict();
        boolean mayHaveLostLock = loan.continuity().isInDoubt() || loan.failure() != null;
        if (markMayDeceive || !guarded.tryConfirm(mayHaveLostLock)) {
            throw rolledBack(loan.failure());
        }
    }

    private Exception judged(Exception failure) {
        if (!loan.continuity().provesNothingCommitted()) {
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            return new OutcomeUnknownException(
                    resource,
                    "the work ended the transaction by a procedure or a text of several statements, or the database"
                            + " ended it after such SQL; a part may have been committed, the rest was rolled back; read"
                            + " first to see what was written, and leave the commit to the guard",
                    failure);
        }
        SQLException caught = loan.failure();
        return caught != null && failure instanceof SQLException refusal && SqlFailures.isOfAbortedTransaction(refusal)
                ? rolledBack(caught)
                : failure;
    }

    /**
     * Returns the exception for a transaction that the database has rolled back after an error that the work caught.
     * That error is kept as the cause, so that the write is retried if the error was a deadlock.
     */
    private static SQLException rolledBack(@Nullable SQLException caught) {
        return new SQLException(
                "the database aborted the transaction after an error that the work caught"
                        + (caught == null ? "" : " (" + SqlFailures.summary(caught) + ")")
                        + "; let the exception pass, or set a savepoint before the statement and roll back to it",
                caught == null ? null : SqlStates.of(caught),
                caught);
    }
}

package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.fence.Fencing;
import io.mandate.election.internal.fence.Operations;
import io.mandate.election.internal.fence.Passage;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A transaction that the caller manages, and that {@link JdbcGuard#enter} has fenced.
 *
 * <p>A commit that returns normally does not prove that the transaction was written. If the caller has caught an error,
 * PostgreSQL turns the commit into a rollback. If the caller has caught a deadlock, MySQL and H2 run the remaining
 * statements in a new transaction, without the fence. {@link #confirm} detects both cases:
 *
 * <pre>{@code
 * FencedTransaction fenced = guard.enter(term, connection);
 * writeInvoices(connection);
 * fenced.confirm();
 * connection.commit();
 * }</pre>
 *
 * <p>Roll the transaction back after any exception. This class is not thread-safe.
 */
public final class FencedTransaction {
    private final Connection connection;
    private final Term term;
    private final String resource;
    private final Fencing fence;
    private final Operations operations;
    private final Passage passage;
    private boolean confirmed;

    /** Fences the connection's transaction. */
    FencedTransaction(Connection connection, Term term, String resource, Fencing fence, Operations operations)
            throws SQLException {
        this.connection = connection;
        this.term = term;
        this.resource = resource;
        this.fence = fence;
        this.operations = operations;
        this.passage = fence.enter(connection, term);
    }

    /**
     * Runs an operation within this transaction, unless an operation with this id was completed before, and returns its
     * result as {@link Guard#once} does. The operation is recorded only if the transaction commits.
     *
     * @param operation the change, which receives the caller's own connection and must not end the transaction; it may
     *     run other operations
     * @throws SQLException if the database fails
     * @throws IllegalStateException if called after {@link #confirm}, or within an operation that has the same id
     */
    public String once(String operationId, GuardedWork<Connection, String> operation) throws SQLException {
        Guard.requireName("operation id", operationId);
        requireUnconfirmed();
        try {
            return operations
                    .unlessDone(connection, passage, operationId, operation)
                    .result();
        } catch (SQLException ofDatabase) {
            throw ofDatabase;
        } catch (Exception ofWork) {
            throw GuardException.unchecked(resource, term, ofWork);
        }
    }

    /**
     * Checks that no rollback has undone the fence, and that no other writer has come in between. Call this method
     * once, as the last statement before the commit. If you entered one resource several times, confirm in the reverse
     * order.
     *
     * @throws SQLException if the database fails; with SQLState 25P02 if PostgreSQL has aborted the transaction
     * @throws OutcomeUnknownException if the fence was lost. The guard has not seen your statements, so it cannot prove
     *     that none of them has committed
     * @throws IllegalStateException if this method was called before
     */
    public void confirm() throws SQLException {
        requireUnconfirmed();
        confirmed = true;
        if (connection.getAutoCommit() || !fence.unmark(connection, passage, null, true)) {
            throw new OutcomeUnknownException(
                    resource,
                    "the fence was lost before the commit: the database rolled back after an error that was caught,"
                            + " such as a deadlock, or a statement committed; roll back, and let such errors pass;"
                            + " nothing is written then, unless a statement committed",
                    null);
        }
    }

    private void requireUnconfirmed() {
        if (confirmed) {
            throw new IllegalStateException("the transaction on " + resource
                    + " was confirmed before: commit it, and call enter(…) in the next one");
        }
    }
}

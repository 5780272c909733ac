package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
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
 *
 * @apiNote For applications.
 */
public final class FencedTransaction {
    private final GuardedTransaction transaction;
    private final Term term;
    private final String resource;

    FencedTransaction(GuardedTransaction transaction, Term term, String resource) {
        this.transaction = transaction;
        this.term = term;
        this.resource = resource;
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
        try {
            return transaction.once(operationId, operation);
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
        transaction.confirm();
    }

    /** Fences the connection's transaction as {@link JdbcGuard#enter} does, or passes its fence again. */
    public void enter(Connection connection) throws SQLException {
        transaction.enter(connection);
    }

    /**
     * Does what {@link #enter} does, and returns whether data that was read since the given time may be missing a write
     * to the resource. False means that no write is missing; true means that a write is missing or that the guard
     * cannot tell. Only two kinds of writes count: writes that have passed this fence, and writes that this process has
     * made under the term's lock.
     */
    public boolean enterAfter(ReadTime reads, Connection connection) throws SQLException {
        return transaction.enterAfter(reads.point, connection);
    }

    /**
     * Notes that the transaction has committed. Call this method after the commit, so that {@link #enterAfter} knows
     * that later reads include this write.
     */
    public void committed() {
        transaction.committed();
    }

    /** Returns whether the transaction has a fence that is neither confirmed nor {@link #undone}. */
    public boolean isFenced() {
        return transaction.isFenced();
    }

    /** Notes that the transaction was rolled back to a savepoint that is older than its fence. */
    public void undone() {
        transaction.undone();
    }

    /** Does what {@link #confirm} does, and also checks the term. A fence that was {@link #undone} is passed again. */
    public void beforeCommit(Connection connection) throws SQLException {
        transaction.beforeCommit(connection);
    }

    /**
     * Checks whether a successor has ended the transaction's session; call this method if the rollback has failed. It
     * throws as {@link JdbcGuard#throwIfEvicted} does. If the fence was already confirmed, it always returns normally,
     * because the commit may have been sent.
     */
    public void sessionLost(Exception failure) {
        transaction.sessionLost(failure);
    }
}

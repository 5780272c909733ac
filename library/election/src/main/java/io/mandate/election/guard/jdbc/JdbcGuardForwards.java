package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import org.jspecify.annotations.Nullable;

/** The deprecated methods of {@link JdbcGuard}. They report the failures of the database as {@link SQLException}. */
abstract class JdbcGuardForwards implements Guard<Connection> {
    /** The SQL standard's "transaction resolution unknown". */
    private static final String OUTCOME_UNKNOWN = "08007";

    abstract void fence(Term term, Connection connection) throws SQLException;

    /**
     * Runs the work in one transaction.
     *
     * @throws SQLException if the write failed; nothing was written, unless the SQLState is 08007
     * @deprecated use {@link JdbcGuard#update}, whose exceptions are unchecked
     */
    @Deprecated
    public <R extends @Nullable Object> R write(Term term, JdbcWork<R> work) throws SQLException {
        try {
            return update(term, work::run);
        } catch (GuardException failure) {
            throw checked(failure);
        }
    }

    /**
     * Runs the work in one transaction, and only once for the given operation id.
     *
     * @throws SQLException if the write failed; nothing was written, unless the SQLState is 08007
     * @deprecated use {@link JdbcGuard#once}, whose exceptions are unchecked
     */
    @Deprecated
    public String write(Term term, String operationId, JdbcWork<String> work) throws SQLException {
        try {
            return once(term, operationId, work::run);
        } catch (GuardException failure) {
            throw checked(failure);
        }
    }

    /** @deprecated use {@link JdbcGuard#fence(Term, Connection)} */
    @Deprecated
    public void fence(Connection connection, Term term) throws SQLException {
        fence(term, connection);
    }

    private static SQLException checked(GuardException failure) {
        if (failure instanceof StaleTokenException) {
            throw failure;
        }
        if (failure instanceof WrongElectionException) {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        if (failure instanceof OutcomeUnknownException) {
            // Do not return the cause itself, because a caller would mistake it for a rollback.
            return new SQLException(failure.getMessage(), OUTCOME_UNKNOWN, failure);
        }
        if (failure.getCause() instanceof SQLException cause) {
            return SqlFailures.isConflict(cause)
                    ? new SQLTransactionRollbackException(failure.getMessage(), cause.getSQLState(), cause)
                    : cause;
        }
        // Only the wait for other writers of this process fails without a cause.
        return failure.getCause() == null
                ? new SQLTimeoutException(failure.getMessage(), failure)
                : new SQLException(failure.getMessage(), failure);
    }
}

package io.mandate.store.jdbc;

import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Runs a statement on the store's table, and creates the table first if it turns out to be missing. If the user lacks
 * the privileges, the error contains the SQL that an administrator must run. Statements that fail with a serialization
 * conflict are retried. Immutable.
 */
final class TableSetup {
    /** The limit of attempts after conflicts, which exceeds the number of concurrent writers of a record. */
    private static final int TRIES_MAX = 20;

    private final RecordSql sql;

    TableSetup(RecordSql sql) {
        this.sql = sql;
    }

    /** A statement on the table. */
    interface Step<A> {
        A run() throws SQLException;
    }

    <A> A run(Connection connection, Step<A> step) throws SQLException {
        try {
            return orCreate(connection, step);
        } catch (SQLException failure) {
            if (SqlFailures.isPreparedElsewhere(failure)) {
                throw new StoreException(
                        "a proxy such as PgBouncer does not know prepared statements (" + failure.getMessage()
                                + "): add prepareThreshold=0 to the URL of PostgreSQL's driver",
                        failure);
            }
            if (!SqlFailures.isOfDefinition(failure)) {
                throw failure;
            }
            throw new StoreException(
                    "table " + sql.table() + " cannot be used (" + failure.getMessage()
                            + "): it must match this SQL, and other programs need tables of their own: "
                            + sql.setup(userOf(connection)),
                    failure);
        }
    }

    private String userOf(Connection connection) throws SQLException {
        if (sql.dialect() != Dialect.MYSQL) {
            return connection.getMetaData().getUserName();
        }
        // Ask the server for the account, because the metadata has the client's host instead of the account's host
        // pattern.
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT replace(current_user(), '@', '`@`')")) {
            row.next();
            return '`' + row.getString(1) + '`';
        }
    }

    private <A> A orCreate(Connection connection, Step<A> step) throws SQLException {
        try {
            return orRepeat(step);
        } catch (SQLException failure) {
            if (sql.dialect() == Dialect.POSTGRESQL && SqlFailures.isNotPermitted(failure)) {
                throw new StoreException(
                        "table " + sql.table() + " cannot be used (" + failure.getMessage()
                                + "): the user needs USAGE on its schema, and this: " + sql.grant(userOf(connection)),
                        failure);
            }
            if (!SqlFailures.isMissingTable(failure)) {
                throw failure;
            }
        }
        SQLException refused = create(connection);
        try {
            return orRepeat(step);
        } catch (SQLException failure) {
            throw refused != null && SqlFailures.isMissingTable(failure) ? refused : failure;
        }
    }

    /**
     * Tries to create the table. A failure is returned instead of thrown, because another process may have created the
     * table at the same time.
     */
    private @Nullable SQLException create(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql.dialect().tableDefinition(sql.table()));
            return null;
        } catch (SQLException refused) {
            return refused;
        }
    }

    /** Retries a statement after a conflict, which is safe because nothing was written. */
    private static <A> A orRepeat(Step<A> step) throws SQLException {
        for (int tries = 1; ; tries++) {
            try {
                return step.run();
            } catch (SQLException failure) {
                if (!SqlFailures.isConflict(failure) || tries == TRIES_MAX) {
                    throw failure;
                }
            }
        }
    }
}

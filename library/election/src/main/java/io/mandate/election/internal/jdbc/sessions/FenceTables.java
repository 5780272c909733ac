package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.fence.tables.TableCheck;
import io.mandate.election.internal.jdbc.fence.tables.TableCreation;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.spi.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;

/** Creates and checks the guard's tables on a job's own connection, and tells if the connection cannot use them. */
public final class FenceTables {
    /** MySQL's errors for a database that is denied, not chosen or unknown, and for a denied table or column. */
    private static final Set<Integer> ERRORS_OF_MYSQL = Set.of(1044, 1046, 1049, 1142, 1143);

    /**
     * The SQLStates of a missing privilege and a missing schema, on PostgreSQL and on H2. PostgreSQL also reports a
     * missing schema if the login may use no schema of its search path.
     */
    private static final Set<String> STATES = Set.of("42501", "3F000", "90096", "90079");

    private FenceTables() {}

    /** Makes sure that the tables are safe, before a term takes the fence over. */
    static void prepare(FenceTable table, GuardSchema home, Term term, boolean creates) throws SQLException {
        Connection connection = table.connection();
        if (creates) {
            new TableCreation(lending(connection), home).run();
        }
        try (Transaction transaction = Transaction.begin(lending(connection), null)) {
            new TableCheck(home).requireSafe(connection, term);
            if (table.dialect() == Dialect.POSTGRESQL) {
                PostgresServer.of(connection, table.timeout()).noteRoute(table, transaction);
            }
        }
    }

    /**
     * Returns why the tables are missing and stay so. A login that may not read tables that exist can still serve jobs
     * that read.
     */
    static Optional<SQLException> lack(Connection idle, GuardSchema home, Duration timeout, boolean creates)
            throws SQLException {
        try {
            var _ = Sql.of("SELECT 1 FROM " + home.table(idle, FenceTable.NAME) + " WHERE 1 = 0")
                    .rows(idle, timeout, row -> true);
            return Optional.empty();
        } catch (SQLException failure) {
            if (!SqlFailures.isMissingTable(failure)) {
                throw failure;
            } else if (!creates) {
                return Optional.of(withRemedy(failure));
            }
        }
        try {
            new TableCreation(lending(idle), home).run();
            return Optional.empty();
        } catch (SQLException failure) {
            return areOutOfReach(idle, failure) ? Optional.of(withRemedy(failure)) : Optional.empty();
        }
    }

    /**
     * Whether a failure shows that the tables are missing, or that the session may not write them. The two cases are
     * treated alike, because MySQL does not tell a user without privileges on a table whether the table exists.
     */
    public static boolean areOutOfReach(Connection connection, SQLException failure) throws SQLException {
        return SqlFailures.isMissingTable(failure)
                || SqlFailures.isReadOnly(failure)
                || STATES.contains(SqlStates.of(failure))
                || (ERRORS_OF_MYSQL.contains(failure.getErrorCode())
                        && (connection.isClosed() || Dialect.of(connection) == Dialect.MYSQL));
    }

    public static SQLException withRemedy(SQLException failure) {
        return new SQLException(
                "the guard cannot write its table " + FenceTable.NAME + ": " + SqlFailures.summary(failure)
                        + ". Create the guard's tables in this database or schema, as by the migration in"
                        + " META-INF/mandate/sql, and grant SELECT, INSERT and UPDATE on them; or name a schema that"
                        + " has them (mandate.guard.schema); or leave this data source out, by"
                        + " Unguarded.run or mandate.jobs.unguarded-data-sources",
                failure.getSQLState(),
                failure);
    }

    /**
     * Returns a data source that lends this connection, because a new connection could lead to another tenant's
     * database.
     */
    static DataSource lending(Connection connection) {
        Connection lent = Proxies.of(
                Connection.class,
                (method, arguments) ->
                        method.getName().equals("close") ? null : Proxies.forward(connection, method, arguments));
        return Proxies.of(DataSource.class, (method, arguments) -> lent);
    }
}

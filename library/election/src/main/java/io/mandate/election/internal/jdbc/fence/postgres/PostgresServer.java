package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the guard has detected about a server that the driver reports as PostgreSQL: whether it really is PostgreSQL,
 * and whether stale sessions can be found and safely terminated. The result is cached for each URL and user.
 *
 * @param isPostgres false for another product that speaks its protocol
 * @param showsLocks whether the user may take advisory locks and read {@code pg_locks}
 */
public record PostgresServer(boolean isPostgres, boolean showsLocks, Route route, TagBudget budget) {
    /**
     * The name of a row in the fence table that stops all guards and SQL functions from ending sessions. The row is
     * needed because a function cannot detect that its caller came through Pgpool-II, and no session can detect how
     * another session has connected.
     */
    static final String PGPOOL_ROW = " pgpool";

    /** The explanation for the log of why no session is ended if the route is {@link Route#UNKNOWN}. */
    static final String ROUTE_UNKNOWN =
            "the connection does not unwrap to PostgreSQL's driver, which can check for Pgpool-II";

    /**
     * The SQL expressions that terminate the backend {@code pid}, to be tried in order. A session belongs to the role
     * that has logged in, so after {@code SET ROLE} the current role may lack the right to terminate it. The second
     * expression therefore switches back to the login role until the transaction ends.
     */
    public static final List<String> TERMINATIONS = List.of(
            "pg_terminate_backend(pid)",
            "CASE WHEN set_config('role', 'none', true) IS NOT NULL THEN pg_terminate_backend(pid) END");

    /** Whether Pgpool-II is between the application and the server, and how it reacts when a session is terminated. */
    public enum Route {
        /** No Pgpool-II, but perhaps another pooler. */
        DIRECT,
        /** Pgpool-II ignores an ended session. */
        UNAFFECTED,
        /** Pgpool-II mistakes a terminated session for a shutdown of the server, and detaches the primary. */
        FAILS_OVER,
        UNKNOWN
    }

    private static final Recent<String, PostgresServer> ASKED = new Recent<>(256);

    public static PostgresServer of(Connection connection, Duration timeout) throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        String login = metaData.getUserName() + " " + metaData.getURL();
        // An unknown route is cached only for this class of connection, because another class may be able to detect the
        // route.
        String ofKind = login + " " + connection.getClass().getName();
        PostgresServer ofLogin = ASKED.get(login);
        PostgresServer known = ofLogin != null ? ofLogin : ASKED.get(ofKind);
        if (known != null) {
            return known;
        }
        PostgresServer asked = ask(connection, timeout);
        return ASKED.computeIfAbsent(asked.route == Route.UNKNOWN ? ofKind : login, first -> asked);
    }

    /** Whether the connection leads to real PostgreSQL, and its user may read {@code pg_locks}. */
    public static boolean showsLocksTo(Connection connection) throws SQLException {
        return Dialect.of(connection) == Dialect.POSTGRESQL && of(connection, Sql.UNTIMED).showsLocks;
    }

    /**
     * Whether the table is in real PostgreSQL, and not in a product that only speaks its protocol. Some statements are
     * written for PostgreSQL's planner.
     */
    public static boolean has(FenceTable table) throws SQLException {
        return table.dialect() == Dialect.POSTGRESQL
                && of(table.connection(), table.timeout()).isPostgres();
    }

    /**
     * Inserts and commits the {@link #PGPOOL_ROW} if Pgpool-II would fail over and the row is missing. A missing
     * privilege is ignored, because a user who may not write does not end sessions either.
     */
    public void noteRoute(FenceTable table, Transaction transaction) throws SQLException {
        if (route != Route.FAILS_OVER || table.of(PGPOOL_ROW).read("") != null) {
            return;
        }
        try {
            table.write(Sql.of("INSERT INTO " + table.name() + " (resource, election, token, version)")
                    .plus(" VALUES (?, '-', 0, 0) ON CONFLICT DO NOTHING", PGPOOL_ROW));
            transaction.commit();
        } catch (SQLException failure) {
            if (!SqlFailures.isConflict(failure) && !SqlFailures.isNotAllowed(failure)) {
                throw failure;
            }
        }
    }

    /** Asks whether the server is PostgreSQL itself. */
    static boolean isPostgres(Connection connection, Duration timeout) throws SQLException {
        String version = Sql.of("SELECT version()")
                .rows(connection, timeout, row -> row.getString(1))
                .get(0);
        return version.startsWith("PostgreSQL ")
                && version.contains(", compiled by ")
                && !version.contains("-YB-")
                && !version.contains("Redshift");
    }

    private static PostgresServer ask(Connection connection, Duration timeout) throws SQLException {
        if (!isPostgres(connection, timeout)) {
            return new PostgresServer(false, false, Route.DIRECT, new TagBudget());
        }
        boolean showsLocks = Sql.of("SELECT has_table_privilege('pg_catalog.pg_locks', 'SELECT') AND count(*) = 3"
                        + " FROM pg_catalog.pg_proc WHERE has_function_privilege(oid, 'EXECUTE') AND pronargs < 2"
                        + " AND proname IN ('pg_try_advisory_xact_lock_shared', 'pg_try_advisory_xact_lock',"
                        + " 'pg_lock_status')")
                .rows(connection, timeout, row -> row.getBoolean(1))
                .get(0);
        return new PostgresServer(true, showsLocks, route(connection), new TagBudget());
    }

    private static Route route(Connection connection) throws SQLException {
        String pgpool =
                show(connection, "SHOW pool_version /* Mandate looks for Pgpool-II; an error here is normal */");
        if (pgpool == null) {
            return Route.UNKNOWN;
        }
        if (pgpool.isEmpty()) {
            return Route.DIRECT;
        }
        boolean isHarmless = "off".equals(show(connection, "PGPOOL SHOW failover_on_backend_shutdown"))
                && "off".equals(show(connection, "PGPOOL SHOW failover_on_backend_error"));
        return isHarmless ? Route.UNAFFECTED : Route.FAILS_OVER;
    }

    /**
     * Runs a SHOW statement. Returns the empty string if neither a proxy nor the server knows the setting, and null if
     * the driver cannot send the statement.
     */
    private static @Nullable String show(Connection connection, String sql) throws SQLException {
        Savepoint before = connection.setSavepoint();
        String value;
        try {
            value = DriverInternals.simpleQuery(connection, sql);
        } catch (SQLException unknown) {
            // If the cause was a broken connection, this rollback throws too.
            Savepoints.rollBack(connection, before);
            value = "";
        }
        connection.releaseSavepoint(before);
        return value;
    }
}

package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.fence.h2.H2Marks;
import io.mandate.election.internal.jdbc.fence.mysql.MySqlMarks;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresMarks;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Reconnection;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * Checks what a {@link SessionFence} relies on: a connection keeps one session for itself, and all sessions that can
 * write are on one server. A URL and user that have passed are remembered. Thread-safe.
 */
final class OwnSessions {
    /**
     * How often the test for shared sessions runs. In a single round, other clients of a pooler can hide the sharing by
     * borrowing and returning the session meanwhile.
     */
    private static final int ROUNDS = 8;

    /** How long a connection may take to show that a failed check was no outage. */
    private static final Duration VALIDATION_MAX = Duration.ofSeconds(5);

    /** The SQLState with which a proxy that shares sessions is refused. */
    static final String SHARED_SESSIONS = "0A0M1";

    /** The SQLState of a check whose statements have failed on a working connection: "feature not supported". */
    private static final String STATEMENTS_FAIL = "0A000";

    /**
     * The URLs and users that have passed the check. The user counts, because a pooler may have a mode for each. The
     * map is bounded because each tenant may have a URL; an evicted URL is checked again.
     */
    private static final Recent<String, Boolean> PASSED = new Recent<>(4_096);

    /** The URL and user of each of the drivers' connections, because Connector/J asks the server for the user. */
    private static final Map<Connection, String> LOGINS = Collections.synchronizedMap(new WeakHashMap<>());

    private OwnSessions() {}

    /**
     * Returns the implementation of marks for the connection's database.
     *
     * @throws SQLFeatureNotSupportedException if the product has no way to mark sessions
     */
    static SessionMarks marksOf(Connection connection) throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL -> new PostgresMarks();
            case MYSQL -> new MySqlMarks();
            case H2 -> new H2Marks();
            default ->
                throw new SQLFeatureNotSupportedException("it is "
                        + connection.getMetaData().getDatabaseProductName()
                        + ", and sessions can be marked only on PostgreSQL, MySQL, MariaDB and H2");
        };
    }

    static boolean havePassed(Connection connection) throws SQLException {
        return PASSED.get(loginOf(connection)) != null;
    }

    private static String loginOf(Connection connection) throws SQLException {
        Connection physical = DriverInternals.physical(connection);
        String known = LOGINS.get(physical);
        if (known == null) {
            // A flaw of the driver counts too, because its settings need not be in the URL.
            known = MySqlSession.url(connection) + " "
                    + connection.getMetaData().getUserName() + " "
                    + Reconnection.of(physical).flaw();
            LOGINS.put(physical, known);
        }
        return known;
    }

    /**
     * Whether a connection takes no writes. A proxy may send a single query to a standby and transactions to the
     * primary, so a transaction has to confirm the answer.
     *
     * @param connection a connection with auto-commit on
     * @throws SQLFeatureNotSupportedException if the two answers differ
     */
    static boolean isReplica(Connection connection) throws SQLException {
        SessionMarks marks = marksOf(connection);
        if (!marks.isReplica(connection)) {
            return false;
        }
        connection.setAutoCommit(false);
        try {
            if (!marks.isReplica(connection)) {
                throw new SQLFeatureNotSupportedException("a proxy sends transactions to the primary, but even a query"
                        + " with FOR UPDATE to a standby; connect to the primary");
            }
            return true;
        } finally {
            connection.setAutoCommit(true);
        }
    }

    /**
     * Checks that the sessions of the connection's database can be fenced. Returns true if they can, and false for a
     * replica, which needs no fence.
     *
     * @param connection a connection with auto-commit on
     * @param more opens a second connection, to test a proxy
     * @throws SQLFeatureNotSupportedException with the reason, if the sessions cannot be fenced
     */
    static boolean require(Connection connection, Connections more) throws SQLException {
        try {
            return havePassed(connection) || examine(connection, more);
        } catch (SQLException | RuntimeException failure) {
            requireOutage(connection, failure);
            throw failure;
        }
    }

    /**
     * Sends the statements that set and find marks, for a fence that does not exist. The result is not remembered,
     * because a layer that refuses them is not part of the URL.
     *
     * @param connection a connection with auto-commit on
     * @throws SQLFeatureNotSupportedException if the statements fail
     */
    static void tryMarks(Connection connection) throws SQLException {
        SessionMarks marks = marksOf(connection);
        FenceTable table = new FenceTable(
                connection, Dialect.of(connection), FenceTable.NAME, SessionTakeOver.resourceOf(""), VALIDATION_MAX);
        try {
            marks.markIf(table, Sql.of("token < ?", 0L));
            var _ = marks.holders(table, 0);
        } catch (SQLException | RuntimeException failure) {
            if (!(failure instanceof SQLException ofDatabase && FenceTables.areOutOfReach(connection, ofDatabase))) {
                requireOutage(connection, failure);
                throw failure;
            }
        }
    }

    /** Refuses the database, unless the failure of the check may pass by itself. */
    private static void requireOutage(Connection connection, Exception failure) throws SQLException {
        if (failure instanceof SQLFeatureNotSupportedException reason) {
            throw reason;
        }
        boolean mayPass = SqlFailures.mayPass(failure)
                || (failure instanceof SQLException ofDatabase && SqlFailures.isTimeout(ofDatabase));
        if (!mayPass && connection.isValid((int) VALIDATION_MAX.toSeconds())) {
            throw new SQLFeatureNotSupportedException(
                    "its connection works, but the guard's statements fail on it (" + SqlFailures.summary(failure)
                            + "), as they do behind a layer that parses or filters SQL; use a data source without that"
                            + " layer",
                    STATEMENTS_FAIL,
                    failure);
        }
    }

    private static boolean examine(Connection connection, Connections more) throws SQLException {
        SessionMarks marks = marksOf(connection);
        if (isReplica(connection)) {
            return false;
        }
        Optional<String> ofDriver =
                Reconnection.of(DriverInternals.physical(connection)).flaw();
        Optional<String> flaw = ofDriver.isPresent() ? ofDriver : marks.flaw(connection);
        if (flaw.isPresent()) {
            throw new SQLFeatureNotSupportedException(flaw.get());
        }
        Optional<Long> id = marks.sessionId(connection);
        boolean isDirect = id.isEmpty() || id.get().equals(DriverInternals.idAtLogin(connection));
        if (!isDirect && isShared(marks, connection, more)) {
            throw new SQLFeatureNotSupportedException(
                    "a proxy shares its sessions among clients, as PgBouncer does in"
                            + " transaction mode; connect directly, or set pool_mode = session",
                    SHARED_SESSIONS);
        }
        PASSED.put(loginOf(connection), true);
        return true;
    }

    /**
     * Whether a proxy shares sessions among clients. If it does, then while the second connection is in a transaction,
     * either the second connection has the first connection's session, or the first connection gets a different
     * session. That shows nothing if several poolers share one address, because the two connections may use different
     * ones. So the first connection must also keep its session while it is idle.
     */
    private static boolean isShared(SessionMarks marks, Connection first, Connections more) throws SQLException {
        try (Connection second = more.open();
                AutoCommit restored = AutoCommit.on(second)) {
            Optional<Long> own = marks.sessionId(first);
            if (DriverInternals.physical(second) == DriverInternals.physical(first)) {
                throw new SQLException("the data source has only one connection");
            }
            for (int round = 0; round < ROUNDS; round++) {
                restored.connection().setAutoCommit(false);
                try {
                    if (marks.sessionId(second).equals(own)
                            || !marks.sessionId(first).equals(own)) {
                        return true;
                    }
                } finally {
                    second.setAutoCommit(true);
                }
            }
            return !marks.keepsSessionWhileIdle(first, second);
        } catch (SQLException failure) {
            throw new SQLFeatureNotSupportedException(
                    "it is behind a proxy, and two connections could not find out whether the proxy shares sessions ("
                            + SqlFailures.summary(failure) + "); allow a second connection and transactions, or"
                            + " connect directly",
                    failure);
        }
    }
}

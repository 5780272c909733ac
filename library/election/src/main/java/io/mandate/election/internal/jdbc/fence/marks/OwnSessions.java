package io.mandate.election.internal.jdbc.fence.marks;

import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.fence.mysql.MySqlMarks;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresMarks;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;

/**
 * Checks what a {@link SessionFence} relies on: a connection keeps one session for itself, and all sessions that can
 * write are on one server. A URL that has passed is remembered. Thread-safe.
 */
final class OwnSessions {
    /**
     * How often the test for shared sessions runs. In a single round, other clients of a pooler can hide the sharing by
     * borrowing and returning the session meanwhile.
     */
    private static final int ROUNDS = 8;

    /**
     * The URLs that have passed the check. The map is bounded because each tenant may have a URL; an evicted URL is
     * checked again.
     */
    private static final Recent<String, Boolean> PASSED = new Recent<>(4_096);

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
        return PASSED.get(MySqlSession.url(connection)) != null;
    }

    /**
     * Checks that the sessions of the connection's database can be fenced. Returns true if they can, and false for a
     * replica, which needs no fence.
     *
     * @param connection a connection with auto-commit on
     * @param more opens a second connection, to test a proxy
     * @throws SQLFeatureNotSupportedException with the reason, if the sessions cannot be fenced
     */
    static boolean require(Connection connection, SessionFence.Connections more) throws SQLException {
        if (havePassed(connection)) {
            return true;
        }
        SessionMarks marks = marksOf(connection);
        if (marks.isReplica(connection)) {
            return false;
        }
        Optional<String> flaw = marks.flaw(connection);
        if (flaw.isPresent()) {
            throw new SQLFeatureNotSupportedException(flaw.get());
        }
        Optional<Long> id = marks.sessionId(connection);
        boolean isDirect = id.isEmpty() || id.get().equals(DriverInternals.idAtLogin(connection));
        if (!isDirect && isShared(marks, connection, more)) {
            throw new SQLFeatureNotSupportedException("a proxy shares its sessions among clients, as PgBouncer does in"
                    + " transaction mode; connect directly, or set pool_mode = session");
        }
        PASSED.put(MySqlSession.url(connection), true);
        return true;
    }

    /**
     * Whether a proxy shares sessions among clients. If it does, then while the second connection is in a transaction,
     * either the second connection has the first connection's session, or the first connection gets a different
     * session.
     */
    private static boolean isShared(SessionMarks marks, Connection first, SessionFence.Connections more)
            throws SQLException {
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
            return false;
        } catch (SQLException failure) {
            throw new SQLFeatureNotSupportedException(
                    "it is behind a proxy, and two connections could not find out whether the proxy shares sessions ("
                            + SqlFailures.summary(failure) + "); allow a second connection and transactions, or"
                            + " connect directly",
                    failure);
        }
    }
}

package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.fence.mysql.MySqlKill;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Ends the session of a completion whose lease has run out, which would otherwise hold its message and the
 * application's rows for as long as its process is frozen. This only lets the next attempt begin; the fence is in
 * {@link Outcomes}.
 */
record Evictions(Table table) {
    private record Sighting(long state, long session, long server, BigDecimal seconds) {}

    /** Returns the expression by which a transaction on PostgreSQL shows its attempt in {@code pg_locks}. */
    static Sql tag(Connection transaction, Claim claim) throws SQLException {
        return PostgresServer.showsLocksTo(transaction)
                ? Sql.of("pg_try_advisory_xact_lock_shared(?)", keyOf(claim))
                : Sql.of("true");
    }

    private static long keyOf(Claim claim) {
        return (UUID.fromString(claim.id()).getLeastSignificantBits() + claim.attempt()) & Long.MAX_VALUE;
    }

    /** Returns whether it has ended a session. */
    boolean end(Connection connection, Claim claim) throws SQLException {
        return table.dialect == Dialect.POSTGRESQL ? endTagged(connection, claim) : endHolder(connection, claim);
    }

    private static boolean endTagged(Connection connection, Claim claim) throws SQLException {
        PostgresServer server = serverOf(connection);
        if (!server.showsLocks()
                || server.route() == PostgresServer.Route.FAILS_OVER
                || server.route() == PostgresServer.Route.UNKNOWN) {
            throw new SQLException("no session can be ended behind Pgpool-II, or without advisory locks");
        }
        SQLException refusal = new SQLException();
        for (String termination : PostgresServer.TERMINATIONS) {
            try {
                return Sql.of(
                                "SELECT " + termination
                                        + " FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND"
                                        + " objsubid = 1 AND (classid::bigint << 32 | objid::bigint) = ?",
                                keyOf(claim))
                        .rows(connection, Table.TIMEOUT, row -> row.getBoolean(1))
                        .contains(true);
            } catch (SQLException failure) {
                refusal = failure;
            }
        }
        throw refusal;
    }

    /** The first look at a server needs a transaction. */
    private static PostgresServer serverOf(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try {
            return PostgresServer.of(connection, Table.TIMEOUT);
        } finally {
            connection.setAutoCommit(true);
        }
    }

    /** The completion has written its session into the row, which is visible before the commit at READ UNCOMMITTED. */
    private boolean endHolder(Connection connection, Claim claim) throws SQLException {
        int isolation = connection.getTransactionIsolation();
        try {
            for (long delay = MySqlKill.DELAY_MICROS_MIN; delay <= MySqlKill.DELAY_MICROS_MAX; delay *= 2) {
                Sighting committed = read(connection, claim, Connection.TRANSACTION_READ_COMMITTED);
                Sighting open = read(connection, claim, Connection.TRANSACTION_READ_UNCOMMITTED);
                if (committed == null
                        || committed.state != State.RUNNING.code
                        || open == null
                        || open.state != State.DONE.code) {
                    return false;
                } else if (table.dialect == Dialect.H2) {
                    return Sql.of("SELECT ABORT_SESSION(?)", open.session)
                            .rows(connection, Sql.UNTIMED, row -> row.getBoolean(1))
                            .getFirst();
                } else if (MySqlKill.within(connection, open.session, open.server, committed.seconds, delay)) {
                    return true;
                }
            }
            return false;
        } finally {
            connection.setTransactionIsolation(isolation);
        }
    }

    private @Nullable Sighting read(Connection connection, Claim claim, int isolation) throws SQLException {
        connection.setTransactionIsolation(isolation);
        String server = table.dialect == Dialect.MYSQL ? "@@server_id, " + MySqlKill.NOW : "0, 0";
        return Sql.of(
                        "SELECT state, holder, " + server + " FROM " + table.name + " WHERE id = ? AND attempt = ?",
                        claim.id(),
                        (long) claim.attempt())
                .rows(
                        connection,
                        Table.TIMEOUT,
                        row -> new Sighting(row.getLong(1), row.getLong(2), row.getLong(3), row.getBigDecimal(4)))
                .stream()
                .findFirst()
                .orElse(null);
    }
}

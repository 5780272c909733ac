package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Adds messages to the table, within the senders' transactions. */
public record Sends(Table table, Duration keysKept) {
    /**
     * Adds a message, and returns false if one with its key is there already.
     *
     * @param dueMillis 0 for now
     * @throws IllegalStateException if the connection does not lead to the table that is polled
     */
    public boolean add(Connection connection, String handler, String payload, @Nullable String key, long dueMillis)
            throws SQLException {
        if (!table.isAtAddressOf(connection)) {
            throw unpolled("another database");
        }
        String id = UUID.randomUUID().toString();
        Sql due = Sql.of("GREATEST(" + table.now + ", ?)", dueMillis);
        if (key != null
                && !takeKey(
                        connection,
                        insert(
                                idOf(handler + "/" + key),
                                State.DONE,
                                "-",
                                due.plus(" + ?", keysKept.toMillis()),
                                id))) {
            return false;
        }
        if (insert(id, State.FRESH, handler, due, payload).write(connection, Sql.UNTIMED) == 0) {
            throw unpolled("another schema");
        }
        return true;
    }

    private Sql insert(String id, State state, String handler, Sql due, String payload) {
        return Sql.of(
                        "INSERT INTO " + table.name + " (id, state, handler, due, since, payload) SELECT ?, "
                                + state.code + ", ?, ",
                        id,
                        handler)
                .plus(due)
                .plus(", ")
                .plus(due)
                .plus(", ?", payload)
                .plus(table.dialect == Dialect.POSTGRESQL ? "" : " FROM DUAL")
                .plus(" WHERE " + table.schemaInReach() + " = ?", table.schema);
    }

    /**
     * A key is a row of its own, whose payload is the id of its message. No delivery changes it, so a duplicate neither
     * waits for one nor conflicts with it.
     */
    private boolean takeKey(Connection connection, Sql insert) throws SQLException {
        boolean isPostgres = table.dialect == Dialect.POSTGRESQL;
        try {
            if (insert.plus(isPostgres ? " ON CONFLICT DO NOTHING" : "").write(connection, Sql.UNTIMED) > 0) {
                return true;
            }
        } catch (SQLException failure) {
            // MySQL and H2 undo only the statement.
            if (isPostgres || !SqlFailures.isIntegrityViolation(failure)) {
                throw failure;
            }
            return false;
        }
        if (!Sql.of("SELECT " + table.schemaInReach())
                .rows(connection, Sql.UNTIMED, row -> table.schema.equals(row.getString(1)))
                .getFirst()) {
            throw unpolled("another schema");
        }
        return false;
    }

    private IllegalStateException unpolled(String place) {
        return new IllegalStateException("the transaction is in " + place + " than the table " + table.name
                + ", which the outbox polls, so nobody would deliver the message: send it there,"
                + " with the tenant in its payload");
    }

    private static String idOf(String key) {
        return "key/" + HexFormat.of().formatHex(Eviction.hash(key), 0, 20);
    }
}

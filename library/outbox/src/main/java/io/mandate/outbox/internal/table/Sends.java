package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Adds messages to the table, within the senders' transactions. */
public record Sends(Table table) {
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
        String due = "GREATEST(" + table.now + ", ?)";
        Sql insert = Sql.of("INSERT INTO " + table.name + " (id, state, handler, due, since, payload, key_hash)")
                .plus(
                        " SELECT ?, " + State.FRESH.code + ", ?, " + due + ", " + due + ", ?, ",
                        UUID.randomUUID().toString(),
                        handler,
                        dueMillis,
                        dueMillis,
                        payload)
                .plus(key == null ? Sql.of("NULL") : Sql.of("?", hash(handler + "/" + key)))
                .plus(table.dialect == Dialect.POSTGRESQL ? "" : " FROM DUAL")
                .plus(" WHERE " + table.schemaInReach() + " = ?", table.schema)
                .plus(table.dialect == Dialect.POSTGRESQL && key != null ? " ON CONFLICT DO NOTHING" : "");
        try {
            if (insert.write(connection, Sql.UNTIMED) > 0) {
                return true;
            }
        } catch (SQLException failure) {
            // MySQL and H2 undo only the statement.
            if (key == null || table.dialect == Dialect.POSTGRESQL || !SqlFailures.isIntegrityViolation(failure)) {
                throw failure;
            }
            return false;
        }
        if (key == null
                || !Sql.of("SELECT " + table.schemaInReach())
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

    private static String hash(String key) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException everyJvmHasIt) {
            throw new AssertionError(everyJvmHasIt);
        }
    }
}

package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Renews the leases of long attempts, and takes back the messages of those that have run out. A renewal is a row of its
 * own, so that it never waits for the message's row, which a completion keeps locked.
 */
public record Leases(Table table, Outcomes outcomes, Duration lease, Duration keysKept) {
    private static final int ROWS_AT_ONCE = 500;

    public void renew(Connection connection, Claim claim) throws SQLException {
        Sql end = Sql.of(table.now + " + ?", lease.toMillis());
        if (table.update(Sql.of("due = ").plus(end), List.of(claim.token()), Sql.of(""))
                        .write(connection, Table.TIMEOUT)
                == 0) {
            Sql.of(
                            "INSERT INTO " + table.name + " (id, state, handler, due) VALUES (?, " + State.DONE.code
                                    + ", '-', ",
                            claim.token())
                    .plus(end)
                    .plus(")")
                    .write(connection, Table.TIMEOUT);
        }
    }

    /** Returns the attempts of any instance whose leases have run out. */
    public List<Claim> expired(Connection connection) throws SQLException {
        return Sql.of("SELECT " + Claim.COLUMNS + ", NULL FROM " + table.name + " message WHERE " + State.RUNNING.is()
                        + " AND due <= " + table.now)
                .plus(" AND NOT EXISTS (SELECT 1 FROM " + table.name
                        + " renewal WHERE renewal.id = CONCAT(message.id, '/', message.attempt) AND renewal.due > "
                        + table.now + ") LIMIT " + ROWS_AT_ONCE)
                .rows(connection, Table.TIMEOUT, Claim::of);
    }

    /** Takes a message from an attempt, and returns whether it has. It ends a completion that has the message's row. */
    public boolean takeBack(Connection connection, Claim claim, Outcomes.Next next) throws SQLException {
        return outcomes.putIfUnlocked(connection, claim, next)
                || (new Evictions(table).end(connection, claim) && outcomes.putIfUnlocked(connection, claim, next));
    }

    public boolean isRunning(Connection connection, Claim claim) throws SQLException {
        return Sql.of(
                                "SELECT COUNT(*) FROM " + table.name + " WHERE id = ? AND attempt = ? AND "
                                        + State.RUNNING.is(),
                                claim.id(),
                                (long) claim.attempt())
                        .number(connection)
                > 0;
    }

    /**
     * Deletes some rows that are done and due, and returns whether there may be more. A key stays while its message
     * does.
     */
    public boolean purge(Connection connection) throws SQLException {
        Sql isDue = Sql.of(" AND " + State.DONE.is() + " AND due <= " + table.now);
        Map<String, String> idsByMessage = new HashMap<>();
        Sql.of("SELECT payload, id FROM " + table.name + " WHERE " + Table.NO_HANDLER)
                .plus(isDue)
                .plus(" LIMIT " + ROWS_AT_ONCE)
                .rows(
                        connection,
                        Table.TIMEOUT,
                        row -> Map.entry(
                                Objects.requireNonNullElse(row.getString(1), "-" + row.getString(2)), row.getString(2)))
                .forEach(each -> idsByMessage.put(each.getKey(), each.getValue()));
        if (idsByMessage.isEmpty()) {
            return false;
        }
        List<String> kept = Sql.of("SELECT id FROM " + table.name + " WHERE NOT " + State.DONE.is() + " AND ")
                .plus(table.among("id", List.copyOf(idsByMessage.keySet())))
                .rows(connection, Table.TIMEOUT, row -> Objects.requireNonNull(idsByMessage.get(row.getString(1))));
        if (!kept.isEmpty()) {
            table.update(Sql.of("due = " + table.now + " + ?", keysKept.toMillis()), kept, isDue)
                    .write(connection, Table.TIMEOUT);
        }
        table.delete(List.copyOf(idsByMessage.values()), isDue).write(connection, Table.TIMEOUT);
        return idsByMessage.size() > ROWS_AT_ONCE / 2;
    }
}

package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads the table for operators, and carries out their decisions. No query reads more than a bounded part of it. */
public record Reports(Table table) {
    public static final int COUNT_MAX = 10_000;

    private static final int HANDLERS_MAX = 200;

    /** The messages on which an operator can decide. */
    private static final String IS_STUCK = "state IN (" + State.DEAD.code + ", " + State.UNREADABLE.code + ")";

    /** The messages of one kind, and how long ago the oldest of them was first due. */
    public record Count(String handler, State state, int count, long oldestMillis) {}

    /** A dead message, whose age counts from its first call. */
    public record Dead(String id, String handler, int attempts, long diedMillis, long ageMillis, String cause) {}

    /** Counts the messages that are due, have been attempted, or are dead, also those of unknown handlers. */
    public List<Count> counts(Connection connection) throws SQLException {
        List<Count> counts = new ArrayList<>();
        for (State state : EnumSet.complementOf(EnumSet.of(State.DONE))) {
            for (String handler : handlers(connection, state)) {
                counts.addAll(Sql.of(
                                "SELECT COUNT(*), " + table.now + " - MIN(since) FROM (SELECT since FROM " + table.name
                                        + " WHERE " + state.is() + " AND handler = ?",
                                handler)
                        .plus(state == State.FRESH ? " AND due <= " + table.now : "")
                        .plus(" ORDER BY due LIMIT " + COUNT_MAX + ") first_ones")
                        .rows(
                                connection,
                                Table.TIMEOUT,
                                row -> new Count(handler, state, row.getInt(1), row.getLong(2))));
            }
        }
        return counts;
    }

    /** Skips through the index from each name to the next. */
    private List<String> handlers(Connection connection, State state) throws SQLException {
        List<String> names = new ArrayList<>();
        for (boolean hasMore = true; hasMore && names.size() < HANDLERS_MAX; ) {
            hasMore = names.addAll(Sql.of(
                            "SELECT handler FROM " + table.name + " WHERE " + state.is()
                                    + " AND handler > ? ORDER BY state, handler LIMIT 1",
                            names.isEmpty() ? "-" : names.getLast())
                    .rows(connection, Table.TIMEOUT, row -> row.getString(1)));
        }
        return names;
    }

    /** Returns the latest dead and unreadable messages of each handler. */
    public List<Dead> dead(Connection connection, int limit) throws SQLException {
        List<Dead> dead = new ArrayList<>();
        for (State state : List.of(State.DEAD, State.UNREADABLE)) {
            for (String handler : handlers(connection, state)) {
                dead.addAll(read(
                        connection, Sql.of(state.is() + " AND handler = ? ORDER BY due DESC LIMIT " + limit, handler)));
            }
        }
        return dead;
    }

    public Optional<Dead> dead(Connection connection, String id) throws SQLException {
        return read(connection, Sql.of(IS_STUCK + " AND id = ?", id)).stream().findFirst();
    }

    private List<Dead> read(Connection connection, Sql which) throws SQLException {
        return Sql.of("SELECT id, handler, attempt, due, CASE WHEN first_call > 0 THEN " + table.now
                        + " - first_call ELSE 0 END, cause FROM " + table.name + " WHERE ")
                .plus(which)
                .rows(
                        connection,
                        Table.TIMEOUT,
                        row -> new Dead(
                                row.getString(1),
                                row.getString(2),
                                row.getInt(3),
                                row.getLong(4),
                                row.getLong(5),
                                Objects.requireNonNullElse(row.getString(6), "")));
    }

    /** Makes a dead message due, and lets its time for retries begin again if asked. */
    public boolean retry(Connection connection, String id, boolean withNewDay) throws SQLException {
        Sql due = Sql.of(State.RETRY.is() + ", failures = 0, losses = 0, due = " + table.now + ", since = " + table.now
                + (withNewDay ? ", first_call = 0" : ""));
        return table.update(due, List.of(id), Sql.of(" AND " + IS_STUCK)).write(connection, Table.TIMEOUT) > 0;
    }

    public boolean discard(Connection connection, String id) throws SQLException {
        return table.delete(List.of(id), Sql.of(" AND " + IS_STUCK)).write(connection, Table.TIMEOUT) > 0;
    }
}

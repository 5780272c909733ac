package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Claims the messages that are due. Each statement commits by itself, and none waits for a row. */
public record Claims(Table table, Outcomes outcomes, Duration lease) {
    /**
     * The most bytes of payloads that come with a claim. PostgreSQL commits only after it has sent its answer, so a
     * longer one would keep its rows locked while a frozen process reads nothing.
     */
    private static final int INLINE_BYTES_MAX = 16 << 10;

    public static final int COUNT_MAX = 256;

    /**
     * What to claim.
     *
     * @param fromMillis no earlier message is due, which spares the index's entries of finished ones
     * @param skipped how many messages to pass over, which may all be due at the same time
     */
    public record Wanted(String handler, State state, int count, long fromMillis, int skipped, boolean newestFirst) {}

    /** The claimed messages, and when the oldest of them was due. */
    public record Claimed(List<Claim> claims, long fromMillis, boolean mayBeMore) {}

    private record Found<T>(T what, long due) {}

    /**
     * When the first message of each kind is due, by the database's clock; {@link Long#MAX_VALUE} if there is none.
     *
     * @param dueMillis for each handler, that of each {@linkplain State#WAITING waiting} state
     * @param needsHousekeeping whether a lease may have run out, or a row is to be deleted
     */
    public record Peek(long nowMillis, List<Long> dueMillis, boolean needsHousekeeping) {}

    /** Looks at the table in one statement, whose cost does not depend on the number of messages. */
    public Peek peek(Connection connection, List<String> handlers) throws SQLException {
        table.noteAddress(connection);
        Sql query = Sql.of("SELECT " + table.now + ", (SELECT MIN(due) FROM " + table.name + " WHERE "
                        + State.RUNNING.is() + ")")
                .plus(firstDue(State.DONE, "-"));
        for (String handler : handlers) {
            for (State state : State.WAITING) {
                query = query.plus(firstDue(state, handler));
            }
        }
        return query.rows(connection, Table.TIMEOUT, row -> {
                    List<Long> due = new ArrayList<>();
                    for (int column = 2; column <= 3 + handlers.size() * State.WAITING.size(); column++) {
                        due.add(row.getObject(column) == null ? Long.MAX_VALUE : row.getLong(column));
                    }
                    return new Peek(
                            row.getLong(1),
                            due.subList(2, due.size()),
                            Math.min(due.get(0), due.get(1)) <= row.getLong(1));
                })
                .getFirst();
    }

    private Sql firstDue(State state, String handler) {
        return Sql.of(
                ", (SELECT due FROM " + table.name + " WHERE " + state.is() + " AND handler = ?" + order(false)
                        + " LIMIT 1)",
                handler);
    }

    /** H2 uses the index for the order only if that names all its columns. */
    private String order(boolean newestFirst) {
        return newestFirst
                ? " ORDER BY due DESC"
                : table.dialect == Dialect.H2 ? " ORDER BY state, handler, due" : " ORDER BY due";
    }

    /** Stores finished attempts as done, and then claims messages. PostgreSQL does both in one statement. */
    public Claimed claim(Connection connection, Wanted wanted, List<Claim> finished) throws SQLException {
        String offset = wanted.skipped == 0 ? "" : " OFFSET " + wanted.skipped;
        Sql isDue = Sql.of(" AND " + wanted.state.is() + " AND due <= " + table.now);
        Sql candidates = Sql.of(
                        " FROM " + table.name + " WHERE handler = ? AND due >= "
                                + (table.dialect == Dialect.POSTGRESQL ? "(SELECT ?::bigint)" : "?"),
                        wanted.handler,
                        wanted.newestFirst ? 0 : wanted.fromMillis)
                .plus(isDue)
                .plus(order(wanted.newestFirst));
        Sql lease = Sql.of(
                State.RUNNING.is() + ", attempt = attempt + 1, claimed = " + table.now + ", due = " + table.now
                        + " + ?",
                this.lease.toMillis());
        if (table.dialect == Dialect.POSTGRESQL) {
            List<Found<Claim>> found = Sql.of("WITH ")
                    .plus(
                            finished.isEmpty()
                                    ? Sql.of("")
                                    : Sql.of("done AS (")
                                            .plus(outcomes.deletionOf(finished))
                                            .plus("), "))
                    .plus("next AS MATERIALIZED (SELECT * FROM (SELECT id AS taken, due AS was_due")
                    .plus(candidates)
                    // The planner sees only the fixed limit, and so plans once. Only the rows within the other are
                    // locked.
                    .plus(
                            " LIMIT " + COUNT_MAX + offset
                                    + " FOR UPDATE SKIP LOCKED) first_ones LIMIT (SELECT ?::bigint))",
                            (long) wanted.count)
                    .plus(" UPDATE " + table.name + " SET ")
                    .plus(lease)
                    .plus(" WHERE id = ANY (ARRAY (SELECT taken FROM next)) RETURNING " + Claim.COLUMNS)
                    .plus(
                            ", CASE WHEN octet_length(payload) <= ? THEN payload END, (SELECT min(was_due) FROM next)",
                            (long) INLINE_BYTES_MAX / wanted.count)
                    .rows(connection, Table.TIMEOUT, row -> new Found<>(Claim.of(row), row.getLong(7)));
            return claimed(wanted, found, found.stream().map(Found::what).toList());
        }
        outcomes.finish(connection, finished);
        // A locking read of the index would lock its gaps, and so hold up senders and other instances.
        List<Found<String>> found = Sql.of("SELECT id, due")
                .plus(candidates)
                .plus(" LIMIT " + wanted.count + offset)
                .rows(connection, Table.TIMEOUT, row -> new Found<>(row.getString(1), row.getLong(2)));
        List<String> ids = found.stream().map(Found::what).toList();
        long holder = ThreadLocalRandom.current().nextLong();
        boolean hasAny = !ids.isEmpty()
                && table.updateUnlocked(lease.plus(", holder = ?", holder), ids, isDue)
                                .write(connection, Table.TIMEOUT)
                        > 0;
        return claimed(
                wanted,
                found,
                !hasAny
                        ? List.of()
                        : Sql.of(
                                        "SELECT " + Claim.COLUMNS + ", payload FROM " + table.name
                                                + " WHERE holder = ? AND ",
                                        holder)
                                .plus(table.among("id", ids))
                                .rows(connection, Table.TIMEOUT, Claim::of));
    }

    private static Claimed claimed(Wanted wanted, List<? extends Found<?>> found, List<Claim> claims) {
        return new Claimed(claims, found.stream().mapToLong(Found::due).min().orElse(0), found.size() == wanted.count);
    }

    /** Returns a message's payload; empty if the message is finished. */
    public Optional<String> payloadOf(Claim claim) throws SQLException {
        return claim.payload() != null
                ? Optional.of(claim.payload())
                : table.use(connection -> Sql.of(
                                "SELECT payload FROM " + table.name + " WHERE id = ? AND payload IS NOT NULL",
                                claim.id())
                        .rows(connection, Table.TIMEOUT, row -> row.getString(1))
                        .stream()
                        .findFirst());
    }

    /** Makes all waiting messages due, for tests. */
    public int makeAllDue(Connection connection) throws SQLException {
        return Sql.of("UPDATE " + table.name + " SET due = " + table.now + " WHERE state NOT BETWEEN "
                        + State.RUNNING.code + " AND " + State.DONE.code + " AND due > " + table.now)
                .write(connection, Table.TIMEOUT);
    }
}

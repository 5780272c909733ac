package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores how attempts have ended. Each statement has the attempt's number in its condition, which is the fence. */
public record Outcomes(Table table) {
    /** What becomes of a message that is not done. */
    public record Next(
            State state,
            Duration pause,
            boolean hasCalled,
            boolean hasLostLease,
            @Nullable String cause) {}

    /**
     * Stores the attempts whose handlers have just returned. One that has lost its lease counts until another begins.
     */
    public void finish(Connection connection, List<Claim> finished) throws SQLException {
        if (!finished.isEmpty()) {
            deletionOf(finished).write(connection, Table.TIMEOUT);
        }
    }

    Sql deletionOf(List<Claim> finished) {
        return table.delete(
                finished.stream().map(Claim::id).toList(),
                Sql.of(" AND ")
                        .plus(table.among(
                                Table.TOKEN, finished.stream().map(Claim::token).toList())));
    }

    private static Sql fenceOf(Claim claim) {
        return Sql.of(" AND attempt = ? AND " + State.RUNNING.is(), (long) claim.attempt());
    }

    /**
     * Finishes a message as the first statement of a transaction, and returns false if the attempt was replaced. The
     * row stays locked, and shows its session to {@link Evictions}.
     */
    public boolean complete(Connection transaction, Claim claim) throws SQLException {
        List<String> id = List.of(claim.id());
        if (table.dialect != Dialect.POSTGRESQL) {
            String session = table.dialect == Dialect.MYSQL ? "CONNECTION_ID()" : "SESSION_ID()";
            Sql done = Sql.of(State.DONE.is() + ", " + Table.NO_HANDLER + ", payload = NULL, due = " + table.now
                    + ", holder = " + session);
            return table.update(done, id, fenceOf(claim)).write(transaction, Sql.UNTIMED) > 0;
        }
        Sql fence = table.delete(id, fenceOf(claim));
        return !fence.plus(" RETURNING ")
                .plus(Evictions.tag(transaction, claim))
                .rows(transaction, Sql.UNTIMED, _ -> true)
                .isEmpty();
    }

    /** Throws if the transaction has lost its {@link #complete}, as it does when the work catches a deadlock. */
    public void requireCompleted(Connection transaction, Claim claim) throws SQLException {
        if (table.dialect == Dialect.POSTGRESQL) {
            // A transaction that has failed refuses any query, but would answer its commit without an error.
            if (!DriverInternals.isKnownToBeSound(transaction)) {
                var _ = Sql.of("SELECT 1").number(transaction);
            }
        } else if (Sql.of(
                                "SELECT COUNT(*) FROM " + table.name + " WHERE id = ? AND " + State.DONE.is()
                                        + " AND attempt = ?",
                                claim.id(),
                                (long) claim.attempt())
                        .number(transaction)
                == 0) {
            throw new SQLException("the transaction was rolled back within the work: let its exceptions out");
        }
    }

    /** Stores an attempt that has not finished its message. */
    public void put(Connection connection, Claim claim, Next next) throws SQLException {
        table.update(assignments(next), List.of(claim.id()), fenceOf(claim)).write(connection, Table.TIMEOUT);
    }

    /** As {@link #put}, but returns false if the row is locked or has changed. */
    boolean putIfUnlocked(Connection connection, Claim claim, Next next) throws SQLException {
        return table.updateUnlocked(assignments(next), List.of(claim.id()), fenceOf(claim))
                        .write(connection, Table.TIMEOUT)
                > 0;
    }

    private Sql assignments(Next next) {
        return Sql.of(next.state.is() + ", due = " + table.now + " + ?", next.pause.toMillis())
                .plus(next.cause == null ? Sql.of("") : Sql.of(", cause = ?", next.cause))
                .plus(next.hasCalled ? ", first_call = CASE WHEN first_call = 0 THEN claimed ELSE first_call END" : "")
                .plus(next.hasLostLease ? ", losses = losses + 1" : next.hasCalled ? ", failures = failures + 1" : "");
    }
}

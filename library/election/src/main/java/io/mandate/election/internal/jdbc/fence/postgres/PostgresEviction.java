package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.LockLanes;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer.Route;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Lets a new leader on PostgreSQL terminate the session of a frozen former leader that keeps the fence row locked. This
 * runs within the new leader's transaction, so it needs no second connection.
 *
 * <p>Before it locks the row, each transaction takes advisory locks that encode its term, a {@link PostgresTag}. The
 * new leader finds them in {@code pg_locks}. It considers only transactions in the same database that also have a lock
 * on the same fence table, so other schemas are unaffected.
 *
 * <p>If eviction is turned off, transactions take no tags, so that no other guard terminates them. Thread-safe.
 */
public final class PostgresEviction {
    /**
     * A transaction that holds a {@link PostgresTag}. It is identified by its virtual transaction id, which no later
     * transaction of the same backend reuses.
     */
    record Tagged(String transaction, long lowKey, Fence fence, boolean isOfBatch) {}

    private record Sighting(long transaction, boolean hasOthers) {}

    /**
     * The shortest interval between two searches for stale transactions once the fence row belongs to the term. It
     * equals the shortest lock timeout, so the first write after a lock timeout always searches.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final PostgresTag tag;
    private final TagBudget budget;
    private final boolean isOn;
    private volatile long nextCheckNanos = System.nanoTime();

    private PostgresEviction(String resource, TagBudget budget, boolean isOn) {
        this.tag = PostgresTag.ofResource(resource);
        this.budget = budget;
        this.isOn = isOn;
    }

    public static PostgresEviction of(FenceTable table, PostgresServer server, boolean isWanted) throws SQLException {
        Route route = server.route();
        boolean isOffered = server.showsLocks() && (route == Route.DIRECT || route == Route.UNAFFECTED);
        if (isWanted && !isOffered) {
            String cause = switch (route) {
                case FAILS_OVER -> "Pgpool-II would take an ended session for a shutdown, and detach the primary";
                case UNKNOWN -> PostgresServer.ROUTE_UNKNOWN;
                case DIRECT, UNAFFECTED -> "this role may not take advisory locks, or not read pg_locks";
            };
            Eviction.warnOnce(table, cause, Eviction.WAITING_REMEDY + "the guard's idleTransactionTimeout");
        }
        return new PostgresEviction(LockLanes.firstOf(table.resource()), server.budget(), isWanted && isOffered);
    }

    /**
     * Ends the transactions of earlier terms on these resources, and locks no row.
     *
     * @param table any row of the fence table, on a connection with auto-commit
     */
    public static void endPredecessors(FenceTable table, List<String> resources, Term term) throws SQLException {
        Connection connection = table.connection();
        // Detecting Pgpool-II and ending a session need savepoints, and therefore a transaction.
        connection.setAutoCommit(false);
        try {
            PostgresServer server = PostgresServer.of(connection, table.timeout());
            if (!server.isPostgres() || !of(table, server, true).isOn) {
                return;
            }
            Set<Long> keysInUse = Set.copyOf(Sql.of(
                            "/*NO LOAD BALANCE*/ SELECT classid::bigint FROM pg_catalog.pg_locks")
                    .plus(" WHERE locktype = 'advisory' AND objid::bigint <> ?", term.token() & PostgresTag.HALF)
                    .rows(connection, table.timeout(), row -> row.getLong(1)));
            long graceEndNanos = System.nanoTime() + Eviction.GRACE.toNanos();
            for (String resource : resources) {
                PostgresEviction eviction = new PostgresEviction(resource, server.budget(), true);
                if (keysInUse.contains(eviction.tag.lowKey())) {
                    FenceTable row = table.of(resource);
                    eviction.end(row, term, eviction.predecessorsAt(graceEndNanos, row, term));
                }
            }
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    boolean isOn() {
        return isOn;
    }

    /**
     * Runs an UPDATE that also tags the transaction, and returns whether it has written a row.
     *
     * @param update builds the UPDATE from the SQL condition that takes the tag
     */
    boolean writeTagged(FenceTable table, Claim claim, UnaryOperator<Sql> update) throws SQLException {
        Term term = claim.term();
        if (!isOn) {
            return table.write(update.apply(Sql.of("true")));
        }
        if (claim.marking() == Claim.Marking.FIRST) {
            return table.write(update.apply(tag.take(term)));
        }
        List<Long> transactions = update.apply(affordableTag(term))
                .plus(" RETURNING txid_current()")
                .rows(table.connection(), table.timeout(), row -> row.getLong(1));
        transactions.forEach(transaction -> budget.count(transaction, table.resource(), term));
        return !transactions.isEmpty();
    }

    /**
     * Tags the transaction, and returns whether another transaction has the resource's tag or the election's batch tag
     * (see {@link TagBudget}). The test takes exclusive locks. All statements go in one request, so that a pause of
     * this process cannot keep those locks held.
     */
    boolean tagAndFindOthers(FenceTable table, Term term) throws SQLException {
        if (!isOn) {
            return false;
        }
        Sighting sighting = Sql.of("SAVEPOINT mandate_look; SELECT txid_current(), NOT (")
                .plus(tag.isNobodyElses(term))
                .plus(" AND ")
                .plus(PostgresTag.ofBatch(term).isNobodyElses(term))
                .plus("); ROLLBACK TO SAVEPOINT mandate_look; RELEASE SAVEPOINT mandate_look; SELECT 0, ")
                .plus(affordableTag(term))
                .rowsOfAll(table.connection(), row -> new Sighting(row.getLong(1), row.getBoolean(2)))
                .get(0);
        budget.count(sighting.transaction(), table.resource(), term);
        return sighting.hasOthers();
    }

    /**
     * Tags the transaction, and waits up to {@link Eviction#GRACE} for the transactions of earlier terms to end.
     * Returns those that are still open.
     */
    List<Tagged> awaitPredecessors(FenceTable table, Claim claim) throws SQLException {
        Term term = claim.term();
        if (!isOn) {
            return List.of();
        }
        budget.count(
                Sql.of("SELECT txid_current(), ").plus(affordableTag(term)).number(table.connection()),
                table.resource(),
                term);
        if (!claim.takes() && !isCheckDue()) {
            return List.of();
        }
        return predecessorsAt(System.nanoTime() + Eviction.GRACE.toNanos(), table, term);
    }

    /**
     * Waits until the given time for the transactions of earlier terms to end, and returns those that are still open.
     */
    private List<Tagged> predecessorsAt(long endNanos, FenceTable table, Term term) throws SQLException {
        List<Tagged> stale = predecessors(table, term);
        while (!stale.isEmpty() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(Eviction.POLL.toNanos());
            stale = predecessors(table, term);
        }
        return stale;
    }

    void end(FenceTable table, Term term, List<Tagged> predecessors) throws SQLException {
        if (predecessors.isEmpty()) {
            return;
        }
        if (table.of(PostgresServer.PGPOOL_ROW).read("") != null) {
            Eviction.warnOnce(
                    table,
                    "the row '" + PostgresServer.PGPOOL_ROW + "' of " + table.name() + " says that sessions come"
                            + " through Pgpool-II, which would detach the primary",
                    "delete that row if no session does any more; until then a frozen leader blocks its successor");
            return;
        }
        for (Tagged predecessor : predecessors) {
            term.requireValid(Duration.ZERO);
            end(table, term, predecessor);
        }
    }

    /**
     * Limits how often to search for predecessors when the row already belongs to the term. Such a row is nearly always
     * held by another writer of the same term, and a search reads all locks of the server. The rare exception is a
     * stale writer that was refused after waiting for the row, and has frozen since.
     */
    private boolean isCheckDue() {
        long nowNanos = System.nanoTime();
        if (nowNanos - nextCheckNanos < 0) {
            return false;
        }
        nextCheckNanos = nowNanos + CHECK_INTERVAL.toNanos();
        return true;
    }

    private Sql affordableTag(Term term) {
        return budget.take(tag, PostgresTag.ofBatch(term), term);
    }

    private List<Tagged> predecessors(FenceTable table, Term term) throws SQLException {
        Sql query = Sql.of("/*NO LOAD BALANCE*/ WITH held AS (SELECT * FROM pg_catalog.pg_locks"
                        + " WHERE pid <> pg_backend_pid() AND database"
                        + " = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())) ")
                .plus(holders(table, tag))
                .plus(" UNION ALL ")
                .plus(holders(table, PostgresTag.ofBatch(term)));
        Sql.Reader<Tagged> reader = row -> new Tagged(
                row.getString(1),
                row.getLong(2),
                PostgresTag.fenceOf((row.getLong(3) << 32) | row.getLong(4), row.getLong(5), term),
                row.getLong(2) != tag.lowKey());
        return query.rows(table.connection(), table.timeout(), reader).stream()
                .filter(other -> Eviction.precedes(other.fence(), term))
                .toList();
    }

    private static Sql holders(FenceTable table, PostgresTag tag) {
        String part = ", max(objid::bigint) FILTER (WHERE classid::bigint = ?)";
        return Sql.of("SELECT virtualtransaction, ?::bigint", tag.lowKey())
                .plus(part.repeat(3), tag.highKey(), tag.lowKey(), tag.originKey())
                .plus(" FROM held WHERE locktype = 'advisory' AND objsubid = 1 AND mode = 'ShareLock'")
                .plus(" AND classid::bigint IN (?, ?, ?)", tag.highKey(), tag.lowKey(), tag.originKey())
                .plus(" AND virtualtransaction IN (SELECT virtualtransaction FROM held")
                .plus(" WHERE relation = ?::text::regclass)", table.name())
                .plus(" GROUP BY virtualtransaction HAVING count(DISTINCT classid::bigint) = 3");
    }

    private static void end(FenceTable table, Term term, Tagged predecessor) throws SQLException {
        String refusal = "";
        for (String termination : PostgresServer.TERMINATIONS) {
            Optional<String> refused = end(table, term, predecessor, termination);
            if (refused.isEmpty()) {
                return;
            }
            refusal = refused.get();
        }
        Eviction.warnOnce(
                table,
                refusal,
                "GRANT pg_signal_backend to this role, or let all candidates log in as one role; only a superuser"
                        + " can end a superuser's session; until then a frozen leader blocks its successor");
    }

    /**
     * Terminates the backend of a predecessor's transaction, and returns the server's refusal if there is one. The same
     * statement first finds the transaction again, because a pool may have lent the backend to another client since the
     * search. The savepoint keeps a refusal from aborting this transaction, and restores the role.
     */
    private static Optional<String> end(FenceTable table, Term term, Tagged predecessor, String termination)
            throws SQLException {
        long staleToken = predecessor.fence().token();
        Sql terminate = Sql.of(
                "SELECT pid, " + termination + " FROM pg_catalog.pg_locks WHERE virtualtransaction = ?"
                        + " AND locktype = 'advisory' AND classid::bigint = ? AND objid::bigint = ? AND pid > 0",
                predecessor.transaction(),
                predecessor.lowKey(),
                staleToken & PostgresTag.HALF);
        Connection connection = table.connection();
        Savepoint before = connection.setSavepoint();
        Optional<String> refusal = Optional.empty();
        try {
            for (long pid : terminate.rows(connection, table.timeout(), row -> row.getLong(1))) {
                Eviction.logEnded(table, term, staleToken, pid);
            }
        } catch (SQLException failure) {
            if (!SqlFailures.isNotAllowed(failure)) {
                throw failure;
            }
            refusal = Optional.of(SqlFailures.summary(failure));
        }
        Savepoints.rollBack(connection, before);
        connection.releaseSavepoint(before);
        return refusal;
    }
}

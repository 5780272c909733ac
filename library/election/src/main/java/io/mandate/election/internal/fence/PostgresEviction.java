package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.sql.Sql;
import io.mandate.election.internal.sql.SqlFailures;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Eviction on PostgreSQL, within the successor's own transaction, so that it needs no second connection.
 *
 * <p>The tag is three shared advisory locks of the transaction, taken before it waits for the row. The upper half of
 * each key is a part of the hash of the resource. The lower halves are the token's upper half, its lower half, and the
 * counter with a hash of the election. {@code pg_locks} shows them to every role, with the database, and beside the
 * lock on the fence's table, which tells schemas apart.
 */
final class PostgresEviction {
    private static final long HALF = 0xFFFF_FFFFL;
    private static final int COUNTER_BITS = 14;

    /** Servers and users that are remembered; if there are more, all are asked again. */
    private static final int ASKED_MAX = 256;

    private static final Map<String, Boolean> OFFERED = new ConcurrentHashMap<>();

    /** A tagged transaction, by its virtual id, which no later transaction of the backend has. */
    private record Tagged(String transaction, long token, long origin) {}

    private final long highKey;
    private final long lowKey;
    private final long originKey;

    private final Eviction log;

    PostgresEviction(String resource) {
        log = new Eviction(resource);
        ByteBuffer hash = ByteBuffer.wrap(Eviction.hash(resource));
        // The two lowest bits keep the three keys apart.
        highKey = hash.getInt() & (HALF - 3);
        lowKey = (hash.getInt() & (HALF - 3)) + 1;
        originKey = (hash.getInt() & (HALF - 3)) + 2;
    }

    /** Whether the server is PostgreSQL and no other product that speaks its protocol, and the user may see locks. */
    static boolean isOffered(Connection connection, Duration timeout) throws SQLException {
        DatabaseMetaData server = connection.getMetaData();
        String login = server.getUserName() + " " + server.getURL();
        Boolean offered = OFFERED.get(login);
        if (offered == null) {
            String version = Sql.of("SELECT version()")
                    .rows(connection, timeout, row -> row.getString(1))
                    .get(0);
            Sql rights = Sql.of("SELECT has_table_privilege('pg_catalog.pg_locks', 'SELECT') AND count(*) = 2"
                    + " FROM pg_catalog.pg_proc WHERE has_function_privilege(oid, 'EXECUTE') AND pronargs < 2"
                    + " AND proname IN ('pg_try_advisory_xact_lock_shared', 'pg_lock_status')");
            offered = version.startsWith("PostgreSQL ")
                    && version.contains(", compiled by ")
                    && !version.contains("-YB-")
                    && !version.contains("Redshift")
                    && rights.rows(connection, timeout, row -> row.getBoolean(1))
                            .get(0);
            if (OFFERED.size() >= ASKED_MAX) {
                OFFERED.clear();
            }
            OFFERED.put(login, offered);
        }
        return offered;
    }

    /** It only tries, so that an application's own lock with one of the keys cannot block a write. */
    Sql tag(Term term) {
        String lock = "pg_try_advisory_xact_lock_shared(?)";
        return Sql.of(
                "(" + lock + " AND " + lock + " AND " + lock + ")",
                (highKey << 32) | (term.token() >>> 32),
                (lowKey << 32) | (term.token() & HALF),
                (originKey << 32) | (electionOf(term) << COUNTER_BITS) | Eviction.counterOf(term));
    }

    private static long electionOf(Term term) {
        return Integer.toUnsignedLong(term.election().hashCode() * 0x9E37_79B9) >>> COUNTER_BITS;
    }

    void endPredecessors(FenceTable table, Term term) throws SQLException {
        List<Tagged> stale = predecessors(table, term);
        long endNanos = System.nanoTime() + Eviction.GRACE.toNanos();
        while (!stale.isEmpty() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(Eviction.POLL.toNanos());
            stale = predecessors(table, term);
        }
        for (Tagged predecessor : stale) {
            term.requireValid(Duration.ZERO);
            end(table, term, predecessor);
        }
    }

    /** Also tags this transaction, which may have found no row to update. */
    private List<Tagged> predecessors(FenceTable table, Term term) throws SQLException {
        String part = "max(objid::bigint) FILTER (WHERE classid::bigint = ?)";
        Sql look = Sql.of("WITH held AS (SELECT * FROM pg_catalog.pg_locks WHERE pid <> pg_backend_pid() AND database"
                        + " = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()))")
                .plus(" SELECT virtualtransaction, " + part + ", " + part + ", " + part, highKey, lowKey, originKey)
                .plus(" FROM held WHERE locktype = 'advisory' AND objsubid = 1 AND mode = 'ShareLock'")
                .plus(" AND classid::bigint IN (?, ?, ?)", highKey, lowKey, originKey)
                .plus(" AND virtualtransaction IN (SELECT virtualtransaction FROM held")
                .plus(" WHERE relation = ?::text::regclass)", table.name())
                .plus(" GROUP BY virtualtransaction HAVING count(DISTINCT classid::bigint) = 3")
                .plus(" UNION ALL SELECT '', 0, 0, 0 WHERE ")
                .plus(tag(term))
                .plus(" IS NULL");
        return look.rows(table.connection(), table.timeout(), PostgresEviction::tagged).stream()
                .filter(other -> Eviction.precedes(fenceOf(other, term), term))
                .toList();
    }

    private static Tagged tagged(ResultSet row) throws SQLException {
        return new Tagged(row.getString(1), (row.getLong(2) << 32) | row.getLong(3), row.getLong(4));
    }

    /** A tag has no room for the name of another election. It is taken for the former one, if there is any. */
    private static Fence fenceOf(Tagged other, Term term) {
        List<String> former = TermAccess.stateOf(term).origin().formerElections();
        String otherElection = former.isEmpty() ? "" : former.get(0);
        return new Fence(
                other.origin() >>> COUNTER_BITS == electionOf(term) ? term.election() : otherElection,
                other.token(),
                (other.origin() % (1 << COUNTER_BITS)) << TermOrigin.TERM_BITS);
    }

    /**
     * One statement finds the transaction again and ends its backend, because a pool may have lent the backend to
     * another client since the look. The savepoint keeps a refusal from aborting this transaction.
     */
    private void end(FenceTable table, Term term, Tagged predecessor) throws SQLException {
        Sql terminate = Sql.of(
                "SELECT pid, pg_terminate_backend(pid) FROM pg_catalog.pg_locks WHERE virtualtransaction = ?"
                        + " AND locktype = 'advisory' AND classid::bigint = ? AND objid::bigint = ? AND pid > 0",
                predecessor.transaction(),
                lowKey,
                predecessor.token() & HALF);
        Connection connection = table.connection();
        Savepoint before = connection.setSavepoint();
        try {
            for (long pid : terminate.rows(connection, table.timeout(), row -> row.getLong(1))) {
                log.logEnded(term, predecessor.token(), pid);
            }
        } catch (SQLException failure) {
            if (!SqlFailures.isNotAllowed(failure)) {
                throw failure;
            }
            connection.rollback(before);
            log.warnOnce(
                    SqlFailures.summary(failure),
                    "GRANT pg_signal_backend to this role, or let all candidates log in as one role; only a superuser"
                            + " can end a superuser's session; until then a frozen leader blocks its successor");
        }
        connection.releaseSavepoint(before);
    }
}

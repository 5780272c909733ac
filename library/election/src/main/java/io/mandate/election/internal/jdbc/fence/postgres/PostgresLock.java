package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceLock;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Locks a resource's fence row on PostgreSQL. It first tries with {@code SKIP LOCKED}, which never waits. Only a write
 * that finds the row locked pays for the slow path, which may search {@code pg_locks} for a frozen former leader, sets
 * {@code lock_timeout}, and waits.
 */
public final class PostgresLock implements FenceLock {
    private final PostgresEviction eviction;

    public PostgresLock(PostgresEviction eviction) {
        this.eviction = eviction;
    }

    @Override
    public @Nullable Claim lock(FenceTable table, Claim claim) throws SQLException {
        if (!claim.readsRow()
                && writeIfFree(table, claim, table.renewing(claim), claim.isRenewable(Dialect.POSTGRESQL))) {
            return claim;
        }
        // Check the committed row first, so that a stale term is refused before it waits or ends a session.
        Claim judged = claim.judge(table.resource(), table.read(""));
        FenceRow found = judged.found();
        if (found == null) {
            return create(table, judged) ? judged : null;
        }
        if (writeIfFree(table, claim, table.taking(judged), FenceTable.admitsAs(found, claim))) {
            return judged;
        }
        eviction.end(table, claim.term(), eviction.awaitPredecessors(table, judged));
        String timeoutBefore = limitWaits(table, table.timeout());
        FenceRow locked = table.read(" FOR NO KEY UPDATE");
        setLockTimeout(table, timeoutBefore);
        judged = claim.judge(table.resource(), locked);
        return locked != null && table.take(judged) ? judged : null;
    }

    @Override
    public boolean evicts() {
        return eviction.isOn();
    }

    /**
     * Tags the transaction if the row meets a condition, and then writes the row unless another transaction has locked
     * it.
     */
    private boolean writeIfFree(FenceTable table, Claim claim, Sql update, Sql condition) throws SQLException {
        return eviction.writeTagged(
                table,
                claim,
                tag -> update.plus(" AND EXISTS (SELECT 1 FROM " + table.name())
                        .plus(" WHERE resource = ? AND ", table.resource())
                        .plus(condition)
                        .plus(" AND ")
                        .plus(tag)
                        .plus(" FOR NO KEY UPDATE SKIP LOCKED)"));
    }

    /**
     * Inserts the row. SKIP LOCKED does not cover a concurrent insert, so such an insert is detected by the tag of its
     * transaction.
     */
    private boolean create(FenceTable table, Claim claim) throws SQLException {
        if (!eviction.tagAndFindOthers(table, claim.term())) {
            return table.take(claim);
        }
        List<PostgresEviction.Tagged> stale = eviction.awaitPredecessors(table, claim);
        if (stale.stream().anyMatch(PostgresEviction.Tagged::isOfBatch)) {
            // A batch tag does not name its resources, so its transaction may not block this insert at all. Try the
            // insert briefly, and end that transaction only if the insert times out.
            Savepoint before = table.connection().setSavepoint();
            try {
                boolean created = insert(table, claim, Eviction.GRACE);
                table.connection().releaseSavepoint(before);
                return created;
            } catch (SQLException failure) {
                if (!SqlFailures.isTimeout(failure)) {
                    throw failure;
                }
                Savepoints.rollBack(table.connection(), before);
                table.connection().releaseSavepoint(before);
            }
        }
        eviction.end(table, claim.term(), stale);
        return insert(table, claim, table.timeout());
    }

    private static boolean insert(FenceTable table, Claim claim, Duration timeout) throws SQLException {
        String timeoutBefore = limitWaits(table, timeout);
        boolean created = table.take(claim);
        setLockTimeout(table, timeoutBefore);
        return created;
    }

    /**
     * Lowers {@code lock_timeout}, and returns its previous value. A query timeout alone is not enough, because it
     * relies on a cancel request, which some proxies drop. The setting ends with the transaction, also if the wait
     * fails.
     */
    private static String limitWaits(FenceTable table, Duration timeout) throws SQLException {
        return Sql.of("SELECT was, set_config('lock_timeout',")
                .plus(" CASE WHEN was::interval BETWEEN '1 ms' AND most::interval THEN was ELSE most END, true)")
                .plus(" FROM (SELECT current_setting('lock_timeout') AS was,")
                .plus(" ?::text AS most OFFSET 0) timeouts", timeout.toMillis() + "ms")
                .rows(table.connection(), Sql.UNTIMED, row -> row.getString(1))
                .get(0);
    }

    private static void setLockTimeout(FenceTable table, String setting) throws SQLException {
        Sql.of("SELECT set_config('lock_timeout', ?, true)", setting)
                .rows(table.connection(), Sql.UNTIMED, row -> row.getString(1));
    }
}

package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.internal.sql.SqlFailures;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Locks a fence on PostgreSQL, and ends predecessors that hold it.
 *
 * <p>An UPDATE does not wait for a row that its snapshot shows as another term's, so a successor always comes to look
 * before it waits. It looks again before its next write: a stale UPDATE that has queued behind the first one is
 * refused, but keeps the row locked.
 */
final class PostgresLock implements FenceLock {
    private static final long NO_TOKEN = -1;

    private final PostgresEviction eviction;

    /** The token whose next write looks for predecessors. */
    private volatile long looksAgain = NO_TOKEN;

    PostgresLock(String resource) {
        this.eviction = new PostgresEviction(resource);
    }

    @Override
    public @Nullable Claim lock(FenceTable table, Claim claim) throws SQLException {
        Term term = claim.term();
        if (looksAgain == term.token()) {
            looksAgain = NO_TOKEN;
            eviction.endPredecessors(table, term);
        }
        try {
            if (table.write(
                    table.renewal(claim).plus(" AND ").plus(eviction.tag(term)).plus(" IS NOT NULL"))) {
                return claim;
            }
            Claim judged = claim.judge(table.resource(), table.read(""));
            if (judged.takes()) {
                looksAgain = term.token();
                eviction.endPredecessors(table, term);
            }
            return table.take(judged) ? judged : null;
        } catch (SQLException failure) {
            if (SqlFailures.isTimeout(failure)) {
                looksAgain = term.token();
            }
            throw failure;
        }
    }

    @Override
    public boolean evicts() {
        return true;
    }
}

package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.FenceLock;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.SQLException;

/**
 * Locks a fence row on PostgreSQL by upserts alone. At SERIALIZABLE, a query or an UPDATE would read the table's index
 * or all of its rows, and so make the transactions of different resources fail each other. The row gets no mark.
 */
public final class PostgresKeyLock implements FenceLock {
    private record Locked(FenceRow row, boolean isNew) {}

    private final PostgresEviction eviction;

    public PostgresKeyLock(PostgresEviction eviction) {
        this.eviction = eviction;
    }

    @Override
    public Claim lock(FenceTable table, Claim claim) throws SQLException {
        Claim creating = claim.judge(table.resource(), null);
        if (eviction.tagAndFindOthers(table, claim.term())) {
            eviction.end(table, claim.term(), eviction.awaitPredecessors(table, creating));
        }
        Locked locked = upsert(table, creating, "version = fence.version")
                .plus(" RETURNING " + FenceRow.COLUMNS + ", xmax = 0")
                .rows(table.connection(), table.timeout(), row -> new Locked(FenceRow.of(row), row.getBoolean(4)))
                .getFirst();
        if (locked.isNew) {
            return creating;
        }
        Claim judged = claim.judge(table.resource(), locked.row);
        upsert(table, judged, "election = excluded.election, token = excluded.token, version = excluded.version")
                .write(table.connection(), Sql.UNTIMED);
        return judged;
    }

    @Override
    public boolean evicts() {
        return eviction.isOn();
    }

    private static Sql upsert(FenceTable table, Claim claim, String update) {
        return Sql.of("INSERT INTO " + table.name() + " AS fence (resource, election, token, version)")
                .plus(
                        " VALUES (?, ?, ?,",
                        table.resource(),
                        claim.term().election(),
                        claim.term().token())
                .plus(
                        " ?) ON CONFLICT (resource) DO UPDATE SET " + update,
                        claim.version().bits());
    }
}

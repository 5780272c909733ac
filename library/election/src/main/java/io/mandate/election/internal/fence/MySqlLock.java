package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.Sql;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Locks a fence and its {@link HolderRow} on MySQL and MariaDB, and ends predecessors that hold them. */
final class MySqlLock implements FenceLock {
    private final String holderRow;
    private final MySqlEviction eviction;

    /** An UPDATE of missing rows would lock the gap, without a tag, and also against other resources. */
    private volatile boolean rowsExist;

    MySqlLock(String resource, DataSource dataSource) {
        this.holderRow = HolderRow.name(resource);
        this.eviction = new MySqlEviction(resource, dataSource);
    }

    @Override
    public void beforeTransaction(FenceTable table, Term term) {
        eviction.beforeTransaction(table, term);
    }

    @Override
    public @Nullable Claim lock(FenceTable table, Claim claim) throws SQLException {
        MySqlEviction.Waiter waiter = eviction.waits(table, claim.term());
        try {
            if (rowsExist && renew(table, claim)) {
                return claim;
            }
            lockBoth(table, claim.term());
            Claim judged = claim.judge(table.resource(), table.read(" FOR UPDATE"));
            // A fence that is taken may be new, and may yet be rolled back.
            rowsExist = !judged.takes();
            return table.take(judged) ? judged : null;
        } finally {
            eviction.hasWaited(waiter);
        }
    }

    private boolean renew(FenceTable table, Claim claim) throws SQLException {
        Term term = claim.term();
        // The optimizer would scan a small table, and so lock all of its rows.
        Sql update = Sql.of("UPDATE " + table.name() + " FORCE INDEX (PRIMARY)")
                .plus(" SET election = ?, token = ?,", term.election(), term.token())
                .plus(" version = IF(resource = ?, ", holderRow)
                .plus(HolderRow.versionAfter("version", term))
                .plus(", ")
                .plus(claim.renewed(Dialect.MYSQL))
                .plus(") WHERE resource IN (?, ?) AND IF(resource = ?, ", holderRow, table.resource(), table.resource())
                .plus(claim.isRenewable(Dialect.MYSQL))
                .plus(", TRUE)");
        return update.write(table.connection(), table.timeout()) == 2;
    }

    private void lockBoth(FenceTable table, Term term) throws SQLException {
        table.write(Sql.of("INSERT INTO " + table.name() + " (resource, election, token, version)")
                .plus(" VALUES (?, ?, ?, ", holderRow, term.election(), term.token())
                .plus(HolderRow.versionAfter("0", term))
                .plus("), (?, ?, 0, 0) ON DUPLICATE KEY UPDATE", table.resource(), term.election())
                .plus(" election = IF(resource = ?, ?, election),", holderRow, term.election())
                .plus(" token = IF(resource = ?, ?, token),", holderRow, term.token())
                .plus(" version = IF(resource = ?, ", holderRow)
                .plus(HolderRow.versionAfter("version", term))
                .plus(", version)"));
    }

    @Override
    public boolean evicts() {
        return true;
    }
}

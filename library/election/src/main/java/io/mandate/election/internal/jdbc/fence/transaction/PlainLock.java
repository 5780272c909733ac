package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.FenceLock;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.mysql.SnapshotCheck;
import io.mandate.election.internal.jdbc.sql.Dialect;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Locks a fence row with standard SQL, for databases that have no {@link FenceLock} of their own. It terminates no
 * sessions, so a new leader waits until a former leader's open transaction ends, or the lock timeout passes.
 */
final class PlainLock implements FenceLock {
    @Override
    public @Nullable Claim lock(FenceTable table, Claim claim) throws SQLException {
        if (!claim.readsRow()
                && table.write(table.renewing(claim).plus(" AND ").plus(claim.isRenewable(table.dialect())))) {
            return claim;
        }
        Claim judged = claim.judge(table.resource(), table.read(""));
        if (judged.takes() && claim.marking() != Claim.Marking.FIRST && table.dialect() == Dialect.H2) {
            SnapshotCheck.warnIfPerTable(table);
        }
        return table.take(judged) ? judged : null;
    }

    @Override
    public boolean evicts() {
        return false;
    }
}

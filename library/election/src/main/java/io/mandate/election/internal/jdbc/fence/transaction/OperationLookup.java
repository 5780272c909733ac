package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Finds out by reading alone that an operation has committed, so that skipping it needs no writing transaction.
 *
 * <p>Only a yes is certain: a record that has committed stays, whereas a missing record may be about to commit. The
 * answer is also no until the term has the fence. So in each database, the first operation still shuts the predecessor
 * out, and a replaced term is still refused.
 *
 * @param fence on the connection of a transaction that has done nothing but its settings
 */
record OperationLookup(FenceTable fence, GuardSchema schema, List<Lanes.Settings> settings) {
    /**
     * Returns true if the operation is known to have committed. Otherwise it ends any transaction in which it has read,
     * so that the fence is passed before the next snapshot starts.
     */
    boolean isDone(Term term, String operationId) throws SQLException {
        if (!readsCommittedWithoutWaiting()) {
            return false;
        }
        Connection connection = fence.connection();
        try {
            FenceRow row = fence.read("");
            OperationTable operations = new OperationTable(fence, schema.table(connection, OperationTable.NAME));
            if (row != null && row.isOf(term) && operations.find(operationId).result() != null) {
                return true;
            }
            connection.commit();
        } catch (SQLException failure) {
            if (!SqlFailures.isMissingTable(failure)) {
                throw failure;
            }
            connection.rollback();
        }
        Lanes.Settings.restoreAll(settings);
        return false;
    }

    /**
     * Whether a plain read sees only committed rows, and never waits. A dirty read would see a record that may yet be
     * rolled back. A locking read would wait for a frozen predecessor, whose session is ended only by passing the
     * fence. One of the application's settings may have changed the isolation level without the driver's knowledge.
     */
    private boolean readsCommittedWithoutWaiting() throws SQLException {
        if (fence.dialect() != Dialect.MYSQL && fence.dialect() != Dialect.H2) {
            return PostgresServer.has(fence);
        }
        int level = fence.connection().getTransactionIsolation();
        return settings.isEmpty()
                && (level == Connection.TRANSACTION_READ_COMMITTED || level == Connection.TRANSACTION_REPEATABLE_READ);
    }
}

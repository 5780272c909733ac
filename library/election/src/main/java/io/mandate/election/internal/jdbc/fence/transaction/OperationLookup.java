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
 * Checks with plain reads whether an operation has committed, so that the caller can skip the operation without a
 * writing transaction.
 *
 * <p>Only a yes is certain: a record that has committed stays, whereas a missing record may be about to commit. The
 * answer is also no as long as the fence row does not belong to the term. So a term's first operation in each database
 * always passes the fence, which shuts the predecessor out, and a replaced term is still refused.
 *
 * @param fence the fence table, on a connection whose transaction has done nothing but apply its settings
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

package io.mandate.verify.bank.branch;

import io.mandate.verify.bank.plan.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/** A transaction that SQL begins and ends while auto-commit stays on. Closing it rolls back what is not committed. */
final class SqlTransaction implements Transaction {
    private final Connection connection;
    private boolean isCommitted;

    SqlTransaction(Connection connection) throws SQLException {
        this.connection = connection;
        Sql.run(connection, "BEGIN");
    }

    @Override
    public void commit() throws SQLException {
        Sql.run(connection, "COMMIT");
        isCommitted = true;
    }

    @Override
    public void close() throws SQLException {
        if (!isCommitted) {
            Sql.run(connection, "ROLLBACK");
        }
    }
}

package io.mandate.verify.bank.branch;

import java.sql.Connection;
import java.sql.SQLException;

/** A transaction that the driver begins and ends. Auto-commit stays off afterwards, until the pool resets it. */
final class DriverTransaction implements Transaction {
    private final Connection connection;
    private boolean isCommitted;

    DriverTransaction(Connection connection) throws SQLException {
        this.connection = connection;
        connection.setAutoCommit(false);
    }

    @Override
    public void commit() throws SQLException {
        connection.commit();
        isCommitted = true;
    }

    @Override
    public void close() throws SQLException {
        if (!isCommitted) {
            connection.rollback();
        }
    }
}

package io.mandate.verify.bank.branch;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** A transaction that the application manages. Closing it rolls back what is not committed. */
final class OwnTransaction implements AutoCloseable {
    private final Connection connection;

    OwnTransaction(DataSource source) throws SQLException {
        connection = source.getConnection();
        try {
            connection.setAutoCommit(false);
        } catch (SQLException lost) {
            connection.close();
            throw lost;
        }
    }

    Connection connection() {
        return connection;
    }

    @Override
    public void close() throws SQLException {
        try (connection) {
            connection.rollback();
        }
    }
}

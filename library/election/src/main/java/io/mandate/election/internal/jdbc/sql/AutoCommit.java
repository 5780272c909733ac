package io.mandate.election.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Turns auto-commit on for the statements of a block, so that they leave no transaction, snapshot or row lock behind.
 * Turning it on commits any open transaction. Confined to its thread.
 */
public final class AutoCommit implements AutoCloseable {
    private final Connection connection;
    private final boolean wasOn;

    private AutoCommit(Connection connection, boolean wasOn) {
        this.connection = connection;
        this.wasOn = wasOn;
    }

    public static AutoCommit on(Connection connection) throws SQLException {
        boolean wasOn = connection.getAutoCommit();
        if (!wasOn) {
            connection.setAutoCommit(true);
        }
        return new AutoCommit(connection, wasOn);
    }

    public Connection connection() {
        return connection;
    }

    @Override
    public void close() throws SQLException {
        if (!wasOn) {
            connection.setAutoCommit(false);
        }
    }
}

package io.mandate.election.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;

/** Undoes the guard's own statements within a transaction that the application may manage. */
public final class Savepoints {
    private Savepoints() {}

    /**
     * Rolls back to a savepoint that the guard has set. If the pool's connection refuses, the driver's own connection
     * does it: some pools, such as Agroal in Quarkus, refuse every rollback within a JTA transaction, although this
     * rollback leaves the transaction open.
     */
    public static void rollBack(Connection connection, Savepoint savepoint) throws SQLException {
        try {
            connection.rollback(savepoint);
        } catch (SQLException refusal) {
            try {
                DriverInternals.physical(connection).rollback(savepoint);
            } catch (SQLException again) {
                throw refusal;
            }
        }
    }
}

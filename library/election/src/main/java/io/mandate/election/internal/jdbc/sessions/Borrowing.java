package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.pools.SpareConnections;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A connection as its pool has lent it.
 *
 * @param again borrows another connection in the same way, without a guard
 * @param isShared whether the thread may work for others than the job, whose work must not fail while the leader leads
 */
record Borrowing(Connection connection, DataSource source, Connections again, boolean isShared) {
    /** Opens a second connection for the guard's own statements, while this one is held. */
    Connection second() throws SQLException {
        Connection spare = SpareConnections.ifBeside(
                SpareConnections.besideExhausted(source, () -> SpareConnections.roleOf(connection)),
                connection,
                source);
        return spare == null ? again.open() : spare;
    }
}

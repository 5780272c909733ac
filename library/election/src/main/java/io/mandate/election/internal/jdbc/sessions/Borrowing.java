package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.sql.PoolInternals;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A connection as its pool has lent it.
 *
 * @param again borrows another connection in the same way, without a guard
 */
record Borrowing(Connection connection, DataSource source, SessionFence.Connections again) {
    /**
     * Opens a second connection for the guard's own statements, while this one is held. If the pool is exhausted, the
     * connection is opened beside it where possible, because all of the pool's borrowers may be waiting here.
     */
    Connection second() throws SQLException {
        Connection spare = PoolInternals.besideExhausted(source, connection);
        return spare == null ? again.open() : spare;
    }
}

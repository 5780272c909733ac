package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.pools.SpareConnections;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A connection as its pool has lent it.
 *
 * @param again borrows another connection in the same way, without a guard
 */
record Borrowing(Connection connection, DataSource source, SessionFence.Connections again) {
    /** Opens a second connection for the guard's own statements, while this one is held. */
    Connection second() throws SQLException {
        Connection spare = SpareConnections.besideExhausted(source);
        if (spare == null) {
            return again.open();
        }
        try {
            // The pool may give its sessions a role, which a login beside it lacks.
            if (Dialect.of(spare) == Dialect.POSTGRESQL) {
                String role = Sql.of("SELECT current_setting('role')")
                        .rows(connection, Sql.UNTIMED, row -> row.getString(1))
                        .get(0);
                var unused = Sql.of("SELECT set_config('role', ?, false)", role).rows(spare, Sql.UNTIMED, row -> true);
            }
            return spare;
        } catch (SQLException | RuntimeException failure) {
            spare.close();
            throw failure;
        }
    }
}

package io.mandate.election.internal.jdbc.writes;

import io.mandate.election.internal.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;

/**
 * Finds out whether one transaction has written, in time for a rollback. Row locks, sequences and, where the server
 * tells them apart, temporary tables do not count. Confined to the transaction's thread.
 */
public interface WriteProbe {
    /** For a server that cannot be asked. Only plain queries are sent to it, and they count as reads. */
    WriteProbe NONE = new WriteProbe() {
        @Override
        public boolean prepareTrial() {
            return false;
        }

        @Override
        public boolean hasWritten() {
            return false;
        }
    };

    /**
     * Whether the server can be asked right after a query. MySQL answers nothing while it streams rows, and any
     * question would replace the count of {@code FOUND_ROWS()}.
     */
    static boolean canFollow(Connection connection, Statement query, String sql) throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL -> true;
            case MYSQL ->
                query.getFetchSize() == 0 && !sql.toUpperCase(Locale.ROOT).contains("FOUND_ROWS");
            default -> false;
        };
    }

    /** Returns the probe for a transaction that is about to run its first statement. */
    static WriteProbe of(Connection connection) throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL -> PostgresWrites.of(connection);
            case MYSQL -> MySqlWrites.of(connection);
            default -> NONE;
        };
    }

    /**
     * Prepares for a statement that is no plain query. Returns false if it must not be tried, because a rollback might
     * not undo it.
     */
    boolean prepareTrial() throws SQLException;

    /** Whether a statement has written since this probe was made. */
    boolean hasWritten() throws SQLException;
}

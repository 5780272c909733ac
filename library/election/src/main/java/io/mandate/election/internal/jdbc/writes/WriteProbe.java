package io.mandate.election.internal.jdbc.writes;

import io.mandate.election.internal.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;

/**
 * Finds out whether one transaction has written, while it can still be rolled back. Row locks, sequences and, where the
 * server tells them apart, temporary tables do not count. Confined to the transaction's thread.
 */
public interface WriteProbe {
    /**
     * The probe for a server that cannot be asked. It allows only plain queries, and assumes that they do not write.
     */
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
     * Whether the probe can query the server right after the application's query. MySQL accepts no other query while it
     * streams rows, and any query would replace the count that {@code FOUND_ROWS()} returns.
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
     * Prepares for a trial: a statement that is not a plain query is executed, and the probe then checks whether it has
     * written. Returns false if the statement must not be tried, because a rollback might not undo it.
     */
    boolean prepareTrial() throws SQLException;

    /** Whether a statement has written since this probe was made. */
    boolean hasWritten() throws SQLException;
}

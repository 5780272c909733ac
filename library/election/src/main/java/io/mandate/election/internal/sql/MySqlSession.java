package io.mandate.election.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the guard asks a session of MySQL or MariaDB. */
public final class MySqlSession {
    /** An SQL condition: the server is not read-only. Later versions of MariaDB give the setting as a word. */
    public static final String IS_WRITABLE = "CONCAT(@@read_only) IN ('0', 'OFF')";

    private static final int OPTION_PREVENTS_STATEMENT = 1290;

    private MySqlSession() {}

    /** Whether a transaction has begun to read or to write; null if that cannot be found out. */
    public static @Nullable Boolean isInTransaction(Connection connection) throws SQLException {
        // Only MariaDB has the variable, and executes the comment. MySQL tells by a flag in each answer.
        long answer = Sql.of("SELECT -1 /*M! + 1 + @@in_transaction */").number(connection);
        return answer >= 0 ? Boolean.valueOf(answer > 0) : DriverInternals.isInTransaction(connection);
    }

    /**
     * Refuses a server with {@code read_only}, by which a switchover closes the old primary. The server itself lets
     * users with CONNECTION_ADMIN or SUPER write.
     */
    public static void requireWritable(Connection connection) throws SQLException {
        if (Sql.of("SELECT " + IS_WRITABLE).number(connection) == 0) {
            throw new SQLException(
                    "the server has read_only set, as a replica or a former primary has: connect to the primary",
                    "25006",
                    OPTION_PREVENTS_STATEMENT);
        }
    }

    /** Returns the session's database, without a request. Drivers call it the catalog, or by a setting the schema. */
    public static String database(Connection connection) throws SQLException {
        String schema = connection.getSchema();
        return Objects.requireNonNullElse(schema != null ? schema : connection.getCatalog(), "");
    }
}

package io.mandate.election.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a MySQL or MariaDB session that the guard checks around a write: whether the server is the writable
 * primary, and whether a transaction is open.
 *
 * @param isWritable false on a server with {@code read_only}, which a switchover sets on the old primary. The guard
 *     must check this, because the server still lets users with CONNECTION_ADMIN or SUPER write
 * @param isInTransaction whether a transaction has begun to read or to write; null if that cannot be found out
 */
public record MySqlSession(boolean isWritable, @Nullable Boolean isInTransaction) {
    /**
     * {@link #isWritable} as an SQL condition. If the server {@linkplain #logsStatements logs statements}, a replica
     * evaluates the condition with its own {@code read_only}, and silently skips the write. So use this condition only
     * in a write whose loss is harmless.
     */
    public static final String IS_WRITABLE = "CONCAT(@@read_only) IN ('0', 'OFF')";

    private static final int OPTION_PREVENTS_STATEMENT = 1290;

    private static final Map<Connection, String> URLS = Collections.synchronizedMap(new WeakHashMap<>());
    private static final Recent<String, Boolean> LOGS_STATEMENTS = new Recent<>(256);

    /** The query for MySQL. FOR UPDATE makes a proxy send it to the primary. */
    private static final Sql QUESTION = Sql.of("SELECT @@read_only, -1 FOR UPDATE");

    /**
     * The query for MariaDB, which alone has {@code @@in_transaction}. One query for both products would need an
     * executable comment, which would pin the connection on RDS Proxy.
     */
    private static final Sql QUESTION_TO_MARIADB = Sql.of("SELECT @@read_only, @@in_transaction FOR UPDATE");

    /** Reads the session's state with one request, which begins neither a transaction nor a snapshot. */
    public static MySqlSession of(Connection connection) throws SQLException {
        Sql.Reader<MySqlSession> reader = row -> new MySqlSession(
                // Later versions of MariaDB give the setting as a word.
                List.of("0", "OFF").contains(row.getString(1)),
                // MySQL reports an open transaction by a flag in each response, which the driver keeps.
                row.getLong(2) >= 0
                        ? Boolean.valueOf(row.getLong(2) > 0)
                        : DriverInternals.hasBegunTransaction(connection));
        boolean isMariaDb = String.valueOf(connection.getMetaData().getDatabaseProductVersion())
                .contains("MariaDB");
        return (isMariaDb ? QUESTION_TO_MARIADB : QUESTION)
                .rows(connection, Sql.UNTIMED, reader)
                .get(0);
    }

    /** Throws unless the server {@link #isWritable}. */
    public void requireWritable() throws SQLException {
        if (!isWritable) {
            throw new SQLException(
                    "the server has read_only set, as a replica or a former primary has: connect to the primary",
                    "25006",
                    OPTION_PREVENTS_STATEMENT);
        }
    }

    /**
     * Whether the server uses statement-based replication, in which replicas execute the text of each write again. The
     * answer is cached for each URL.
     */
    public static boolean logsStatements(Connection connection) throws SQLException {
        String url = url(connection);
        Boolean known = LOGS_STATEMENTS.get(url);
        if (known == null) {
            // Use SHOW, because MySQL has deprecated the variable, and a SELECT of it will fail once it is removed.
            known = Sql.of("SHOW VARIABLES LIKE 'binlog_format'")
                    .rows(connection, Sql.UNTIMED, row -> row.getString(2))
                    .contains("STATEMENT");
            LOGS_STATEMENTS.put(url, known);
        }
        return known;
    }

    /**
     * Returns the JDBC URL. It is cached for each physical connection, because MariaDB's driver builds it by
     * reflection.
     */
    public static String url(Connection connection) throws SQLException {
        Connection own = DriverInternals.innermost(connection);
        String known = URLS.get(own);
        if (known == null) {
            known = String.valueOf(connection.getMetaData().getURL());
            URLS.put(own, known);
        }
        return known;
    }

    /**
     * Returns the session's database, without a request. Drivers report it as the catalog, or as the schema if they are
     * configured so.
     */
    public static String database(Connection connection) throws SQLException {
        String schema = connection.getSchema();
        return Objects.requireNonNullElse(schema != null ? schema : connection.getCatalog(), "");
    }
}

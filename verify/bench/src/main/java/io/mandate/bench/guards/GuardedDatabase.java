package io.mandate.bench.guards;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** A new database with the guard's tables. All writes use one session, and so its prepared statements and plans. */
final class GuardedDatabase implements AutoCloseable {
    static final String RESOURCE = "counter";

    private final HikariDataSource pool = new HikariDataSource();
    private final boolean isPostgres;
    private long operations;

    /** @param serverUrl of any database of the server */
    GuardedDatabase(String serverUrl, String name) throws SQLException {
        try (Connection connection = DriverManager.getConnection(serverUrl);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + name);
        }
        isPostgres = serverUrl.startsWith("jdbc:postgresql:");
        pool.setJdbcUrl(serverUrl.replaceFirst("/\\w*\\?", "/" + name + "?"));
        pool.setMaximumPoolSize(1);
        execute("CREATE TABLE counter (id integer PRIMARY KEY, writes bigint)");
        execute("INSERT INTO counter VALUES (1, 0)");
        guard(RESOURCE).createTables();
        if (isPostgres) {
            // Autovacuum would renew the statistics, and with them the plans, at any time.
            execute("ALTER TABLE mandate_fence SET (autovacuum_enabled = off)");
            execute("ALTER TABLE mandate_operation SET (autovacuum_enabled = off)");
        }
    }

    JdbcGuard guard(String resource) {
        return JdbcGuard.on(pool).resource(resource).build();
    }

    Connection connection() throws SQLException {
        return pool.getConnection();
    }

    /** Writes with {@code once}, or else with {@code update}. */
    void write(JdbcGuard guard, Term term, boolean isOnce) {
        if (isOnce) {
            guard.once(term, "operation-" + ++operations, GuardedDatabase::count);
        } else {
            guard.update(term, GuardedDatabase::count);
        }
    }

    private static String count(Connection connection) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE counter SET writes = writes + 1 WHERE id = 1")) {
            return Integer.toString(update.executeUpdate());
        }
    }

    /** Adds operations to {@link #RESOURCE}, and resources with one operation each, as copies of its first one. */
    void fill(int ownOperations, int resources) throws SQLException {
        String copy = "INSERT INTO mandate_operation"
                + " (resource, operation_id, operation_number, token, recorded_millis, result)"
                + " SELECT %s, token, recorded_millis, result FROM %s, (SELECT * FROM mandate_operation"
                + " WHERE resource = '" + RESOURCE + "' AND operation_id = 'operation-1') AS model";
        execute(copy.formatted("resource, CONCAT('copy-', seq), " + operations + " + seq", numbers(ownOperations)));
        execute(copy.formatted("CONCAT('order-', seq), 'ship', 1", numbers(resources)));
        execute("INSERT INTO mandate_fence (resource, election, token, version)"
                + " SELECT CONCAT('order-', seq), election, token, version FROM mandate_fence, " + numbers(resources)
                + " WHERE resource = '" + RESOURCE + "'");
    }

    private String numbers(int count) {
        return isPostgres ? "generate_series(1, " + count + ") AS seq" : "seq_1_to_" + count;
    }

    /** Renews the statistics of the guard's tables, so that their statements are planned again. */
    void analyze() throws SQLException {
        execute((isPostgres ? "VACUUM ANALYZE" : "ANALYZE TABLE") + " mandate_fence, mandate_operation");
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}

package io.mandate.store.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.PgBouncer;
import io.mandate.postgres.Postgres;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The databases that the store is tested on. Each is started when it is first needed, and ends with this JVM. */
final class Server {
    static final Server H2 = new Server("H2", () -> "jdbc:h2:mem:mandate;DB_CLOSE_DELAY=-1");

    /** Nothing here tests what survives a power failure. */
    static final Server POSTGRESQL = new Server(
            "PostgreSQL",
            () -> Postgres.start(builder ->
                            builder.setServerConfig("fsync", "off").setServerConfig("max_connections", "200"))
                    .getJdbcUrl("postgres", "postgres"));

    static final Server MARIADB = new Server("MariaDB", MySqlProcess::startMariaDb);

    static final Server MYSQL = new Server("MySQL", MySqlProcess::startMySql);

    static final Server PGBOUNCER = new Server("PgBouncer", Server::startPgBouncer);

    private static final int CONNECTIONS = 30;

    private final String name;
    private final Callable<String> start;
    private String url = "";
    private @Nullable Exception failure;
    private @Nullable HikariDataSource pool;

    Server(String name, Callable<String> start) {
        this.name = name;
        this.start = start;
    }

    private static String startPgBouncer() throws IOException {
        URI postgres = URI.create(POSTGRESQL.url().substring("jdbc:".length()));
        return new PgBouncer(postgres.getPort()).url("postgres");
    }

    /** The URL of a database, for its administrator. A server that did not start is not tried again. */
    synchronized String url() {
        if (url.isEmpty() && failure == null) {
            try {
                url = start.call();
            } catch (Exception failed) {
                failure = failed;
            }
        }
        if (failure != null) {
            throw new AssertionError(name + " did not start: " + failure.getMessage(), failure);
        }
        return url;
    }

    /** One pool for all tests in this JVM. */
    synchronized HikariDataSource pool() {
        if (pool == null) {
            pool = pool(url());
        }
        return pool;
    }

    /** Runs statements on a connection of their own. */
    static void execute(String url, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            for (String sql : statements) {
                Queries.execute(connection, sql);
            }
        }
    }

    /** The first value of a query. */
    static String text(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return Queries.text(connection, query);
        }
    }

    /** A data source without a pool. */
    static DataSource at(String url) {
        return Fake.source(() -> DriverManager.getConnection(url));
    }

    /** A database's name and version, as it tells them. */
    static String product(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            DatabaseMetaData server = connection.getMetaData();
            return server.getDatabaseProductName() + " "
                    + server.getDatabaseProductVersion().replaceAll("[^0-9.].*", "");
        }
    }

    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(CONNECTIONS);
        pool.setMinimumIdle(0);
        return pool;
    }
}

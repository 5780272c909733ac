package io.mandate.verify.bank;

import io.mandate.fixtures.FailoverUrl;
import io.mandate.fixtures.PgBouncer;
import io.mandate.fixtures.Pgpool;
import io.mandate.verify.bank.plan.Plan;
import io.mandate.verify.bank.plan.Server;
import io.mandate.verify.bank.plan.Setup;
import io.mandate.verify.bank.plan.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The database of one round, and its proxy. */
final class Database implements AutoCloseable {
    private final Servers servers;
    private final Server server;
    private final @Nullable FailoverUrl failover;
    private final String name;
    private final String administratorsUrl;
    private @Nullable PgBouncer pgBouncer;
    private @Nullable Pgpool pgpool;

    /** Creates the database with the bank's own tables. */
    Database(Servers servers, Setup setup, String name) throws IOException, SQLException, InterruptedException {
        this.servers = servers;
        this.server = setup.server();
        this.failover = setup.failover();
        this.name = name;
        this.administratorsUrl = servers.url(server);
        administer("CREATE DATABASE " + name);
        if (server == Server.PGBOUNCER) {
            String level = setup.isolation().name().replace('_', ' ');
            administer("ALTER DATABASE " + name + " SET default_transaction_isolation = '" + level + "'");
        }
        try (Connection connection = DriverManager.getConnection(directUrl())) {
            createTables(connection);
        }
    }

    private static void createTables(Connection connection) throws SQLException {
        Sql.run(connection, "CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT NOT NULL)");
        // Without a key, which would hide an operation that runs twice.
        Sql.run(connection, "CREATE TABLE journal (transfer INT NOT NULL)");
        Sql.run(connection, "CREATE TABLE tariff (fee INT NOT NULL)");
        Sql.run(connection, "CREATE TABLE audit (branch INT PRIMARY KEY, turns INT NOT NULL)");
        Sql.run(connection, "INSERT INTO tariff VALUES (0)");
        for (int account = 0; account < Plan.ACCOUNTS; account++) {
            Sql.run(connection, "INSERT INTO account VALUES (?, ?)", account, Plan.OPENING_BALANCE);
        }
        for (int branch = 0; branch < Plan.BRANCHES; branch++) {
            Sql.run(connection, "INSERT INTO audit VALUES (?, 0)", branch);
        }
    }

    String directUrl() {
        return administratorsUrl.replaceFirst("/\\w+\\?", "/" + name + "?");
    }

    /** Starts the proxy if the setup has one, and returns the URL for the bank's pools. */
    String open() throws IOException, SQLException {
        if (server == Server.PGBOUNCER) {
            pgBouncer = new PgBouncer(servers.postgres().ports().get(0));
            return pgBouncer.url(name);
        }
        if (server == Server.PGPOOL) {
            awaitStandby();
            pgpool = new Pgpool(servers.postgres());
            return pgpool.url(name);
        }
        return failover == null ? directUrl() : failover.of(directUrl());
    }

    /** Pgpool-II sends reads to the standby, which must have their tables. */
    void awaitStandby() throws SQLException {
        if (server == Server.PGPOOL) {
            servers.awaitStandby();
        }
    }

    boolean hasDetachedServer() throws IOException {
        return pgpool != null && pgpool.hasDetachedServer();
    }

    /** Reads the books, when nobody writes any more. */
    Books books() throws SQLException {
        try (Connection connection = DriverManager.getConnection(directUrl())) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            return new Books(
                    numbers(connection, "SELECT balance FROM account ORDER BY id"),
                    numbers(connection, "SELECT transfer FROM journal"));
        }
    }

    private static List<Integer> numbers(Connection connection, String query) throws SQLException {
        return Sql.run(connection, query).stream()
                .map(row -> Integer.valueOf(row.get(0)))
                .toList();
    }

    private void administer(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(administratorsUrl)) {
            Sql.run(connection, sql);
        }
    }

    @Override
    public void close() throws SQLException {
        if (pgBouncer != null) {
            pgBouncer.close();
        }
        if (pgpool != null) {
            pgpool.close();
        }
        administer("DROP DATABASE " + name + (server.isInnoDb() ? "" : " WITH (FORCE)"));
    }
}

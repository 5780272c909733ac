package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.spi.TermText;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A new database with the guard's tables and an account of 100, whose fences are passed in Java or by functions. */
final class GuardedDatabase implements AutoCloseable {
    private static final AtomicInteger NAMES = new AtomicInteger();

    final Server server;
    final String name = "guarded_" + NAMES.incrementAndGet();
    final String url;
    final boolean isPostgres;
    final boolean usesFunctions;

    private final List<Connection> connections = new CopyOnWriteArrayList<>();

    /** Takes a product, and " functions" after it if those are to be used. */
    GuardedDatabase(String way) throws SQLException {
        this(way, "");
    }

    /** @param settings appended to the URL */
    GuardedDatabase(String way, String settings) throws SQLException {
        isPostgres = way.startsWith("PostgreSQL");
        usesFunctions = way.endsWith(" functions");
        server = isPostgres ? Server.POSTGRESQL : way.startsWith("MariaDB") ? Server.MARIADB : Server.MYSQL;
        Server.execute(server.url(), "CREATE SCHEMA " + name);
        url = (isPostgres
                        ? server.url() + "&currentSchema=" + name
                        : server.url().replaceFirst("/\\w+\\?", "/" + name + "?"))
                + settings;
        if (usesFunctions) {
            GuardFunctions.install(Server.at(url));
        } else {
            guard("any").build().createTables();
        }
        Server.execute(
                url, "CREATE TABLE account (id INT PRIMARY KEY, balance INT)", "INSERT INTO account VALUES (1, 100)");
    }

    Term term(long token) {
        return StoppedTerm.of(
                name, "candidate", token, new TermOrigin(token, TermOrigin.writer(1, token), 1, List.of()));
    }

    JdbcGuardBuilder guard(String resource) {
        return JdbcGuard.on(Server.at(url)).resource(resource);
    }

    Connection begin() throws SQLException {
        return begin(Connection.TRANSACTION_REPEATABLE_READ);
    }

    Connection begin(int isolation) throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connections.add(connection);
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
        return connection;
    }

    /** Returns a transaction that has read, and so has a snapshot. */
    Connection reading() throws SQLException {
        Connection connection = begin();
        balance(connection);
        return connection;
    }

    void fence(Connection connection, String resource, long token) throws SQLException {
        if (usesFunctions) {
            FunctionGuard.call(connection, "mandate_fence", resource, TermText.of(term(token)));
        } else {
            guard(resource).build().fence(term(token), connection);
        }
    }

    /** Returns whether the operation has run. */
    boolean once(Connection connection, String resource, long token, String id) throws SQLException {
        if (usesFunctions) {
            return FunctionGuard.call(connection, "mandate_once", resource, TermText.of(term(token)), id, 7)
                    .equals("t");
        }
        List<String> runs = new ArrayList<>();
        guard(resource).build().once(term(token), connection, id, same -> String.valueOf(runs.add(id)));
        return !runs.isEmpty();
    }

    /** Commits a guarded withdrawal of 10. */
    void withdraw(String resource, long token) throws SQLException {
        try (Connection connection = begin()) {
            fence(connection, resource, token);
            Queries.execute(connection, "UPDATE account SET balance = balance - 10");
            connection.commit();
        }
    }

    int balance(Connection connection) throws SQLException {
        return Integer.parseInt(Queries.text(connection, "SELECT balance FROM account"));
    }

    /** Returns when so many sessions of this database wait for a row, or the last one's thread waits for its turn. */
    void awaitBlocked(int sessions, Thread last) {
        String blocked = isPostgres
                ? "SELECT count(*) FROM pg_locks WHERE NOT granted AND pid IN"
                        + " (SELECT pid FROM pg_locks WHERE relation = 'mandate_fence'::regclass)"
                : "SELECT count(*) FROM information_schema.processlist WHERE db = DATABASE()"
                        + " AND id <> CONNECTION_ID() AND info LIKE '%INSERT INTO mandate_fence%'";
        eventually(
                "blocked sessions",
                () -> Server.text(url, blocked),
                count -> count.equals(String.valueOf(sessions)) || last.getState() == Thread.State.TIMED_WAITING);
    }

    @Override
    public void close() throws SQLException {
        for (Connection connection : connections) {
            connection.abort(Runnable::run);
        }
    }
}

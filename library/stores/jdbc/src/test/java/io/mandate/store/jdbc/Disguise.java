package io.mandate.store.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A driver that makes a database look like a {@link StandIn}, and fails when a test says so. Thread-safe. */
final class Disguise {
    private static final String ROW_COUNT = "; SELECT @@ROWCOUNT";

    /** @param at the beginning of a statement, or {@code commit} */
    private record Fault(String at, boolean takesEffect, SQLException failure) {}

    /** The statements that the database would not have understood. */
    final List<String> refused = new CopyOnWriteArrayList<>();

    private final StandIn kind;
    private final String url;
    private final AtomicReference<@Nullable Fault> next = new AtomicReference<>();

    /** Whether the present transaction has had a restart error of CockroachDB. */
    private volatile boolean restarted;

    Disguise(StandIn kind) throws SQLException {
        this(kind, kind.url());
    }

    Disguise(StandIn kind, String url) {
        this.kind = kind;
        this.url = url;
    }

    void failOnceBefore(String beginning, SQLException failure) {
        next.set(new Fault(beginning, false, failure));
    }

    void failOnceAfter(String beginning, SQLException failure) {
        next.set(new Fault(beginning, true, failure));
    }

    DataSource source() {
        return Fake.source(() -> connection(DriverManager.getConnection(url)));
    }

    private Connection connection(Connection real) {
        return Fake.connection((self, method, arguments) -> switch (method.getName()) {
            case "getMetaData" ->
                Fake.of(
                        DatabaseMetaData.class,
                        (data, asked, with) -> asked.getName().equals("getDatabaseProductName")
                                ? kind.product
                                : call("", real.getMetaData(), asked, with));
            case "createStatement" -> statement(real.createStatement());
            case "prepareStatement" -> {
                String sql = (String) arguments[0];
                Object[] text = {understood(sql).replace(ROW_COUNT, "")};
                yield prepared(real, (PreparedStatement) call("", real, method, text), sql);
            }
            case "rollback" -> rollback(real, method, arguments);
            default -> call(method.getName(), real, method, arguments);
        });
    }

    /** CockroachDB first looks the savepoint up, and then refuses it if the transaction has restarted. */
    private Object rollback(Connection real, Method method, Object[] arguments) throws Throwable {
        Object answer = call("rollback", real, method, arguments);
        if (method.getParameterCount() == 0) {
            restarted = false;
        } else if (restarted) {
            throw new SQLException("cannot rollback to savepoint after a transaction restart", "40001");
        }
        return answer;
    }

    private String understood(String sql) throws SQLException {
        if (kind.lacks(sql)) {
            refused.add(sql);
            throw new SQLException(kind + " does not understand: " + sql, "42601");
        }
        return kind.translated(sql);
    }

    private Statement statement(Statement real) {
        return Fake.of(
                Statement.class,
                (self, method, arguments) -> method.getName().startsWith("execute")
                        ? call((String) arguments[0], real, method, new Object[] {understood((String) arguments[0])})
                        : call("", real, method, arguments));
    }

    private PreparedStatement prepared(Connection connection, PreparedStatement real, String sql) {
        AtomicInteger rows = new AtomicInteger();
        return Fake.of(PreparedStatement.class, (self, method, arguments) -> {
            String name = method.getName();
            if (kind == StandIn.COCKROACHDB && name.equals("setMaxRows") && !connection.getAutoCommit()) {
                // The server fails the next statement, if the query has reached the limit.
                throw new SQLException("unimplemented: multiple active portals not supported", "0A000");
            }
            Object answer = call(name.startsWith("execute") ? sql : "", real, method, arguments);
            if (kind != StandIn.SQL_SERVER) {
                return answer;
            }
            if (sql.endsWith(ROW_COUNT) && name.equals("execute")) {
                rows.set(real.getUpdateCount());
                return true;
            }
            if (sql.endsWith(ROW_COUNT) && name.equals("getResultSet")) {
                return number(connection, rows.get());
            }
            return name.equals("executeUpdate") || name.equals("getUpdateCount") ? Integer.valueOf(-1) : answer;
        });
    }

    private static ResultSet number(Connection connection, int number) throws SQLException {
        return connection.createStatement().executeQuery("SELECT " + number);
    }

    @SuppressWarnings("NullAway") // Passes on what the driver answers.
    private Object call(String what, Object target, Method method, Object[] arguments) throws Throwable {
        Fault fault = next.get();
        if (fault != null && what.startsWith(fault.at()) && next.compareAndSet(fault, null)) {
            if (fault.takesEffect()) {
                method.invoke(target, arguments);
            }
            restarted = kind == StandIn.COCKROACHDB
                    && "40001".equals(fault.failure().getSQLState());
            throw fault.failure();
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause() instanceof SQLException failure ? kind.translated(failure) : thrown.getCause();
        }
    }
}

package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.sql.DerivedObjects;
import io.mandate.election.internal.jdbc.sql.SnapshotReads;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC proxy around a connection that is opened for an exactly-once job's run. It is below any framework, so it
 * also sees auto-commit, and what JPA flushes at the commit. {@code unwrap(RunConnection.class)} returns the
 * {@code RunConnection} behind the proxy.
 */
final class ConnectionProxy {
    final Connection proxy;
    private final Connection real;
    private final RunConnection connection;
    private final RunStatements statements;

    ConnectionProxy(RunConnection connection) {
        this.real = connection.real;
        this.connection = connection;
        this.statements = new RunStatements(connection);
        Proxies.Calls calls = (method, arguments) -> RunThread.unwatched(() -> ofConnection(method, arguments));
        this.proxy = new DerivedObjects(real, calls, shown -> Proxies.of(Connection.class, shown), this::ofDerived)
                .connection();
    }

    private @Nullable Object ofConnection(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        Object first = arguments.length == 0 ? null : arguments[0];
        Callable<Object> forward = () -> Proxies.forward(real, method, arguments);
        if (name.equals("commit") || (name.equals("setAutoCommit") && Boolean.TRUE.equals(first))) {
            connection.commit(same -> forward.call());
            return null;
        } else if (name.equals("rollback") && first == null) {
            connection.rollBack();
            return null;
        } else if (name.equals("close")) {
            connection.close();
            return null;
        } else if (first == RunConnection.class) {
            return name.equals("unwrap") ? connection : true;
        } else if (first == SnapshotReads.class) {
            return name.equals("unwrap") ? connection.reads : true;
        } else if (name.equals("setSavepoint") && !real.getAutoCommit()) {
            return statements.send(new SentStatement("SAVEPOINT", null, forward));
        } else if (name.equals("setReadOnly")) {
            statements.setReadOnly(Boolean.TRUE.equals(first));
        } else if (name.equals("setSchema")) {
            connection.beforeSetting();
            statements.noteSetting("", () -> real.setSchema((String) first));
        } else if (name.equals("setCatalog")) {
            connection.beforeSetting();
        }
        return forward.call();
    }

    private Proxies.Calls ofDerived(Object target, Object[] madeWith) {
        if (target instanceof Statement statement) {
            return ofStatement(statement, madeWith.length > 0 && madeWith[0] instanceof String sql ? sql : "");
        }
        return (method, arguments) -> {
            Callable<Object> forward = () -> Proxies.forward(target, method, arguments);
            // An updatable result set sends statements of its own.
            return target instanceof ResultSet rows && DerivedObjects.changesRow(method)
                    ? RunThread.unwatched(() -> statements.send(
                            new SentStatement("ResultSet." + method.getName(), rows.getStatement(), forward)))
                    : forward.call();
        };
    }

    /**
     * Returns the handler for a statement's proxy. It checks the SQL when it is executed, and not when it is prepared,
     * because a statement can outlive the transaction that has prepared it.
     */
    private Proxies.Calls ofStatement(Statement statement, String prepared) {
        List<String> batch = new ArrayList<>();
        return (method, arguments) -> {
            String name = method.getName();
            String sql = arguments.length > 0 && arguments[0] instanceof String given ? given : prepared;
            Callable<Object> forward = () -> Proxies.forward(statement, method, arguments);
            if (name.equals("addBatch")) {
                // Check the tenant already here, because the current tenant may have changed when the batch is sent.
                statements.requireTenant(sql);
                batch.addAll(arguments.length > 0 ? List.of(sql) : List.of());
            } else if (name.equals("clearBatch")) {
                batch.clear();
            } else if (name.startsWith("execute")) {
                String text = sql.isEmpty() ? String.join("\n;", batch) : sql;
                if (sql.isEmpty()) {
                    batch.clear();
                }
                Object result = RunThread.unwatched(() -> statements.send(new SentStatement(text, statement, forward)));
                connection.reads.sent(text, real);
                return result;
            }
            return forward.call();
        };
    }
}

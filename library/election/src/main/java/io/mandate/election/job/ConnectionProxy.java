package io.mandate.election.job;

import io.mandate.election.internal.Proxies;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC proxy around a connection that is opened during a guarded job's run. It intercepts statements, commits and
 * rollbacks, so that a {@link RunConnection} can check or refuse them. {@code unwrap(RunConnection.class)} returns that
 * object.
 */
final class ConnectionProxy {
    final Connection proxy;
    private final Connection real;
    private final RunConnection rules;

    ConnectionProxy(Connection real, RunConnection rules) {
        this.real = real;
        this.rules = rules;
        this.proxy = Proxies.of(Connection.class, this::ofConnection);
    }

    private @Nullable Object ofConnection(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        Object first = arguments.length == 0 ? null : arguments[0];
        if (name.equals("commit") || (name.equals("setAutoCommit") && Boolean.TRUE.equals(first))) {
            rules.beforeCommit();
            Proxies.forward(real, method, arguments);
            rules.transactionEnded();
            return null;
        } else if (name.equals("rollback") && first == null) {
            rules.rollBack();
            return null;
        } else if (name.equals("close")) {
            rules.close();
            return null;
        } else if (name.equals("unwrap") && first == RunConnection.class) {
            return rules;
        } else if (name.equals("setReadOnly")) {
            rules.setReadOnly(Boolean.TRUE.equals(first));
        } else if (name.equals("setSavepoint")) {
            // A rollback to the savepoint would undo a fence that came later.
            rules.beforeStatement("SAVEPOINT");
        }
        Object result = RunFence.unwatched(() -> Proxies.forward(real, method, arguments));
        return result instanceof Statement statement
                ? Proxies.of(method.getReturnType(), ofStatement(statement, first instanceof String sql ? sql : null))
                : result;
    }

    /** Checks each text when it is executed, because a statement can outlive the transaction that has prepared it. */
    private Proxies.Calls ofStatement(Statement statement, @Nullable String prepared) {
        List<String> batch = new ArrayList<>();
        return (method, arguments) -> {
            String name = method.getName();
            String given = arguments.length > 0 && arguments[0] instanceof String sql ? sql : null;
            if (name.equals("getConnection")) {
                return proxy;
            } else if (name.equals("addBatch") && given != null) {
                batch.add(given);
            } else if (name.equals("clearBatch")) {
                batch.clear();
            } else if (name.startsWith("execute")) {
                String own = given == null ? prepared : given;
                for (String text : own == null ? batch : List.of(own)) {
                    rules.beforeStatement(text);
                }
                if (own == null) {
                    batch.clear();
                }
            }
            return Proxies.forward(statement, method, arguments);
        };
    }
}

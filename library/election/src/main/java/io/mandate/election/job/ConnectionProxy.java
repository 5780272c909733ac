package io.mandate.election.job;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports the statements and the transactions of a connection to a {@link RunConnection}, to which it unwraps. */
final class ConnectionProxy {
    @FunctionalInterface
    private interface Calls {
        @Nullable
        Object call(Method method, Object[] arguments) throws Exception;
    }

    final Connection proxy;
    private final Connection real;
    private final RunConnection rules;

    ConnectionProxy(Connection real, RunConnection rules) {
        this.real = real;
        this.rules = rules;
        this.proxy = proxyOf(Connection.class, this::ofConnection);
    }

    private @Nullable Object ofConnection(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        Object first = arguments.length == 0 ? null : arguments[0];
        if (name.equals("commit") || (name.equals("setAutoCommit") && Boolean.TRUE.equals(first))) {
            rules.beforeCommit();
            forward(real, method, arguments);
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
        Object result = RunFence.unwatched(() -> forward(real, method, arguments));
        return result instanceof Statement statement
                ? proxyOf(method.getReturnType(), ofStatement(statement, first instanceof String sql ? sql : null))
                : result;
    }

    /** Checks each text when it is executed, because a statement can outlive the transaction that has prepared it. */
    private Calls ofStatement(Statement statement, @Nullable String prepared) {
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
            return forward(statement, method, arguments);
        };
    }

    private static <T> T proxyOf(Class<T> type, Calls calls) {
        InvocationHandler handler = (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "hashCode" -> System.identityHashCode(self);
            default -> calls.call(method, arguments == null ? new Object[0] : arguments);
        };
        return type.cast(
                Proxy.newProxyInstance(ConnectionProxy.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object forward(Object target, Method method, Object[] arguments) throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof Error error) {
                throw error;
            }
            throw thrown.getCause() instanceof Exception failure ? failure : thrown;
        }
    }
}

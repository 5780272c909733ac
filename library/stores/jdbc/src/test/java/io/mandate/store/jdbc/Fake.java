package io.mandate.store.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** Data sources and connections that do what a test says. */
final class Fake {
    private Fake() {}

    static <T> T of(Class<T> type, InvocationHandler behaviour) {
        return type.cast(Proxy.newProxyInstance(Fake.class.getClassLoader(), new Class<?>[] {type}, behaviour));
    }

    static DataSource source(Callable<Connection> connections) {
        return of(DataSource.class, (self, method, arguments) -> connections.call());
    }

    /** Sees each call of a connection and of its statements, with its text if it has one. False skips the call. */
    interface Filter {
        boolean passes(String method, String sql) throws Exception;
    }

    static Connection before(Connection real, Filter filter) {
        return filtered(Connection.class, real, filter);
    }

    private static <T> T filtered(Class<T> type, Object real, Filter filter) {
        return of(type, (self, method, arguments) -> {
            if (!filter.passes(method.getName(), arguments != null && arguments[0] instanceof String sql ? sql : "")) {
                return null;
            }
            Object result = call(real, method, arguments);
            Class<?> returned = method.getReturnType();
            return returned == Statement.class || returned == PreparedStatement.class
                    ? filtered(returned, result, filter)
                    : result;
        });
    }

    static Connection connection(InvocationHandler behaviour) {
        return of(Connection.class, behaviour);
    }

    /** Passes a call on, with its own failure. */
    static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }
}

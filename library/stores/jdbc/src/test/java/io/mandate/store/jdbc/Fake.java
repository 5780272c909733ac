package io.mandate.store.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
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

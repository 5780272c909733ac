package io.mandate.election.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Creates dynamic proxies for JDBC's interfaces. A proxy compares by identity, and a forwarded call throws the target's
 * own exception instead of a reflection wrapper.
 */
public final class Proxies {
    /** Answers the calls of a proxy. */
    @FunctionalInterface
    public interface Calls {
        @Nullable
        Object call(Method method, Object[] arguments) throws Exception;
    }

    private Proxies() {}

    public static <T> T of(Class<T> type, Calls calls) {
        InvocationHandler handler = (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "hashCode" -> System.identityHashCode(self);
            default -> calls.call(method, arguments == null ? new Object[0] : arguments);
        };
        return type.cast(Proxy.newProxyInstance(Proxies.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    public static Object forward(Object target, Method method, Object[] arguments) throws Exception {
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

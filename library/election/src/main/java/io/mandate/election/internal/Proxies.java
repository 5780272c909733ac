package io.mandate.election.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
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

    private static final ClassValue<Class<?>[]> INTERFACES = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            return supertypes(type)
                    .filter(each -> each.isInterface() && !each.isSealed() && Modifier.isPublic(each.getModifiers()))
                    .filter(each -> each.getModule().isExported(each.getPackageName()))
                    .distinct()
                    .toArray(Class<?>[]::new);
        }
    };

    private Proxies() {}

    public static <T> T of(Class<T> type, Calls calls) {
        return type.cast(proxy(Proxies.class.getClassLoader(), new Class<?>[] {type}, calls));
    }

    /** As {@link #of(Class, Calls)}, with a second interface that has no methods. */
    public static <T> T of(Class<T> type, Class<?> marker, Calls calls) {
        return type.cast(proxy(Proxies.class.getClassLoader(), new Class<?>[] {type, marker}, calls));
    }

    /**
     * As {@link #of(Class, Calls)}, with all public interfaces of the target, so that a cast to a driver's interface
     * still works.
     */
    public static <T> T like(T target, Class<T> type, Calls calls) {
        Class<?> ofTarget = target.getClass();
        return type.cast(proxy(ofTarget.getClassLoader(), INTERFACES.get(ofTarget), calls));
    }

    /** As {@link #like}, with one more interface, whose class loader must see the others. */
    public static <T> T likeWith(T target, Class<? extends T> more, Calls calls) {
        Class<?>[] types = Stream.concat(Stream.of(more), Stream.of(INTERFACES.get(target.getClass())))
                .distinct()
                .toArray(Class<?>[]::new);
        return more.cast(proxy(more.getClassLoader(), types, calls));
    }

    private static Object proxy(@Nullable ClassLoader loader, Class<?>[] types, Calls calls) {
        InvocationHandler handler = (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "hashCode" -> System.identityHashCode(self);
            default -> calls.call(method, arguments == null ? new Object[0] : arguments);
        };
        return Proxy.newProxyInstance(loader, types, handler);
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)));
    }

    public static Object forward(Object target, Method method, Object[] arguments) throws Exception {
        try {
            // This saves a check of the caller at each call, which costs more than reading a column of a result set.
            method.trySetAccessible();
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof Error error) {
                throw error;
            }
            throw thrown.getCause() instanceof Exception failure ? failure : thrown;
        }
    }
}

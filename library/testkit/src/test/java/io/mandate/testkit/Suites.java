package io.mandate.testkit;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The checks of a conformance suite, to run them one by one on faulty stores. */
final class Suites {
    private Suites() {}

    /** The test methods of a suite, by name. */
    static Map<String, Method> checks(Class<?> suite) {
        Map<String, Method> checks = new TreeMap<>();
        for (Class<?> part = suite; part != Object.class; part = part.getSuperclass()) {
            for (Method method : part.getDeclaredMethods()) {
                if (method.isAnnotationPresent(Test.class)) {
                    checks.put(method.getName(), method);
                }
            }
        }
        return checks;
    }

    /** The exception of a check; null if it passes. */
    static @Nullable Throwable failure(Object suite, Method check) throws IllegalAccessException {
        try {
            check.setAccessible(true);
            check.invoke(suite);
            return null;
        } catch (InvocationTargetException failed) {
            return failed.getCause();
        }
    }
}

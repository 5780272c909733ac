package io.mandate.conformance;

import java.lang.reflect.Method;
import java.util.Locale;

/** One rule of a suite, by the names of its class and its method. */
record Check(String suite, String method) {
    static Check of(Method method) {
        return new Check(method.getDeclaringClass().getSimpleName(), method.getName());
    }

    /** The method's name in words: it states the rule. */
    String rule() {
        return method.replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }
}

package io.mandate.spring.boot.internal.jobs;

import io.mandate.spring.boot.internal.calls.Coroutines;
import java.util.Map;
import java.util.Objects;
import kotlinx.coroutines.ThreadContextElementKt;
import org.slf4j.MDC;

/**
 * Propagates the logging MDC of a job's run across the threads of a Kotlin coroutine. It is a separate class because
 * Kotlin is an optional dependency.
 */
final class SuspendingRuns {
    /** A view of the MDC, which a coroutine sets and restores as it does any thread-local. */
    private static final ThreadLocal<Map<String, String>> LOGGED = new ThreadLocal<>() {
        @Override
        public Map<String, String> get() {
            return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
        }

        @Override
        public void set(Map<String, String> entries) {
            MDC.setContextMap(entries);
        }
    };

    private SuspendingRuns() {}

    /** Returns the continuation with this thread's MDC in its context. */
    static Object withMdc(Object continuation) {
        return Coroutines.with(ThreadContextElementKt.asContextElement(LOGGED, LOGGED.get()), continuation);
    }
}

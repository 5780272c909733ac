package io.mandate.spring.boot.internal.jobs;

import java.util.Map;
import java.util.Objects;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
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
    @SuppressWarnings("unchecked") // Every continuation is resumed with an object.
    static Object withMdc(Object continuation) {
        Continuation<Object> caller = (Continuation<Object>) continuation;
        CoroutineContext context =
                caller.getContext().plus(ThreadContextElementKt.asContextElement(LOGGED, LOGGED.get()));
        return new Continuation<Object>() {
            @Override
            public CoroutineContext getContext() {
                return context;
            }

            @Override
            public void resumeWith(Object result) {
                caller.resumeWith(result);
            }
        };
    }
}

package io.mandate.spring.boot.internal.calls;

import io.mandate.election.internal.run.RunContext;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.util.function.Function;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;

/**
 * Carries the {@link RunContext} across the threads of a Kotlin coroutine. It is a separate class because Kotlin is an
 * optional dependency.
 */
public final class Coroutines {
    private static final CoroutineContext.Key<Carried> KEY = new CoroutineContext.Key<>() {};

    private Coroutines() {}

    /** The context in which a coroutine was started. Kotlin enters it on each thread that resumes the coroutine. */
    private static final class Carried extends AbstractCoroutineContextElement
            implements ThreadContextElement<ThreadScope> {
        private final RunContext started = RunContext.current();

        Carried() {
            super(KEY);
        }

        @Override
        public ThreadScope updateThreadContext(CoroutineContext coroutine) {
            return RunContext.current().resuming(started).enter();
        }

        @Override
        public void restoreThreadContext(CoroutineContext coroutine, ThreadScope entered) {
            entered.close();
        }
    }

    /** Adds this thread's context to the continuation, which is the last argument of a suspending function. */
    static void carryContext(Object[] arguments) {
        arguments[arguments.length - 1] = with(new Carried(), arguments[arguments.length - 1]);
    }

    /** Returns a continuation whose context has one more element. */
    @SuppressWarnings("unchecked") // Every continuation is resumed with an object.
    public static Object with(CoroutineContext element, Object continuation) {
        Continuation<Object> caller = (Continuation<Object>) continuation;
        CoroutineContext context = caller.getContext().plus(element);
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

    /**
     * Runs a suspending function in this thread's context, and blocks until it completes. An interrupt cancels the
     * function.
     *
     * @param call invokes the function with the given continuation, and returns the result of that invocation
     */
    public static @Nullable Object runBlocking(Function<Object, @Nullable Object> call) throws InterruptedException {
        return BuildersKt.runBlocking(new Carried(), (scope, continuation) -> call.apply(continuation));
    }
}

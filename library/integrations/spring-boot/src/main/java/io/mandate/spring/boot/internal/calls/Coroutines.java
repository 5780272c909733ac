package io.mandate.spring.boot.internal.calls;

import io.mandate.election.spi.FrameworkJobs;
import java.util.function.Function;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.ThreadContextElementKt;
import org.jspecify.annotations.Nullable;

/**
 * Propagates {@link TermScope} across the threads of a Kotlin coroutine. It is a separate class because Kotlin is an
 * optional dependency.
 */
public final class Coroutines {
    private Coroutines() {}

    private static CoroutineContext element(TermScope current) {
        return ThreadContextElementKt.asContextElement(TermScope.INNERMOST, current);
    }

    /** Adds the term to the context of the continuation, which is the last argument of a suspending function. */
    static void carry(TermScope current, Object[] arguments) {
        carry(element(current), arguments);
    }

    /** Adds this thread's session guards to the context of the continuation. */
    public static void carryGuards(Object[] arguments) {
        carry(elementOf(FrameworkJobs.guardsOfThread()), arguments);
    }

    private static <T> CoroutineContext elementOf(ThreadLocal<T> variable) {
        return ThreadContextElementKt.asContextElement(variable, variable.get());
    }

    @SuppressWarnings("unchecked") // Every continuation is resumed with an object.
    private static void carry(CoroutineContext element, Object[] arguments) {
        Continuation<Object> caller = (Continuation<Object>) arguments[arguments.length - 1];
        CoroutineContext context = caller.getContext().plus(element);
        arguments[arguments.length - 1] = new Continuation<Object>() {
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
     * Runs a suspending function, and blocks this thread until it completes. An interrupt cancels the function.
     *
     * @param call invokes the function with the given continuation, and returns the result of that invocation
     */
    public static @Nullable Object runBlocking(TermScope current, Function<Object, @Nullable Object> call)
            throws InterruptedException {
        return BuildersKt.runBlocking(element(current), (scope, continuation) -> call.apply(continuation));
    }
}

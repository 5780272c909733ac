package io.mandate.spring.boot.internal.executors;

import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** A task that runs under the guard of the job that has submitted it. Thread-safe. */
final class HandedOverTask implements Runnable {
    /** The task for which this thread only ends the wait. */
    private static final ThreadLocal<@Nullable HandedOverTask> FORGOTTEN = new ThreadLocal<>();

    private static final Object NOTHING = new Object();

    private final Callable<Object> plain;
    private final Callable<Object> guarded;

    HandedOverTask(Callable<Object> work, UnaryOperator<Callable<Object>> handOver) {
        this.plain = () -> FORGOTTEN.get() == this ? NOTHING : work.call();
        this.guarded = handOver.apply(plain);
    }

    /** Whether the submitting thread had a guard to hand over. */
    boolean isGuarded() {
        return guarded != plain;
    }

    Object call() throws Exception {
        return guarded.call();
    }

    @Override
    public void run() {
        try {
            guarded.call();
        } catch (Exception failure) {
            ReflectionUtils.rethrowRuntimeException(failure);
        }
    }

    /**
     * Stops a hand-over from waiting for this task to begin, which it may never do. The guard waits for a task's first
     * call, so this makes that call without the work. The task is still guarded if it runs later.
     */
    void forget() {
        FORGOTTEN.set(this);
        try {
            run();
        } finally {
            FORGOTTEN.remove();
        }
    }
}

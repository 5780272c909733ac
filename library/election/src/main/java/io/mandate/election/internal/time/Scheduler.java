package io.mandate.election.internal.time;

import java.util.concurrent.CompletableFuture;

/**
 * An event loop with timers and clocks. It runs one task at a time, so state that only its tasks use needs no locks.
 *
 * <p>Tasks must not block, and must not run users' code. {@link SystemScheduler} uses the machine's clocks; the test
 * kit has one in virtual time. Thread-safe.
 */
public interface Scheduler extends AutoCloseable {
    /** Both clocks, now. From any thread. */
    Moment now();

    /** Runs a task after all earlier ones. After {@link #close} tasks are dropped. */
    void execute(Runnable task);

    /** Runs a task after a delay; 0 or less is as {@link #execute}. */
    Timer schedule(long delayNanos, Runnable task);

    /**
     * Runs a task after each delay until the future is done, even if this loop is closed meanwhile. The task is to take
     * over from a thread that is stuck. No thread gets stuck in virtual time, so there it runs at most once.
     */
    default void repeatUntil(CompletableFuture<?> done, long delayNanos, Runnable task) {
        execute(() -> schedule(delayNanos, () -> {
            if (!done.isDone()) {
                task.run();
            }
        }));
    }

    /** Drops all tasks that have not begun, except those of {@link #repeatUntil}. */
    @Override
    void close();

    /** A task that runs later. */
    interface Timer {
        /** Cancels the task unless it has begun. */
        void cancel();
    }
}

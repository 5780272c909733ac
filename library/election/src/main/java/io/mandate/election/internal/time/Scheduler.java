package io.mandate.election.internal.time;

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

    /** Drops all tasks that have not begun. */
    @Override
    void close();

    /** A task that runs later. */
    interface Timer {
        /** Cancels the task unless it has begun. */
        void cancel();
    }
}

package io.mandate.server.raft;

import java.util.concurrent.Future;

/**
 * The event loop that runs all Raft groups of a node, and its clock. Comments call it "the node's loop". It is an
 * interface so that simulations can run a node in virtual time. Thread-safe.
 */
public interface NodeLoop {
    /** The time of a monotonic clock. */
    long nanoTime();

    /**
     * Runs a task after the tasks that are already queued.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the loop is shutting down
     */
    void execute(Runnable task);

    /** As {@link #execute}, but runs the task only after the loop has read what has arrived from other members. */
    void executeAfterReading(Runnable task);

    /**
     * Makes a call that is usually quick but may block, on the loop's own thread, and afterwards runs {@code then} on
     * the loop. Another thread may run the loop during the call, so the call must not touch state that is confined to
     * the loop. This method must be called on the loop, and not again before {@code then} runs.
     */
    default void executeBlocking(Runnable call, Runnable then) {
        execute(() -> {
            call.run();
            then.run();
        });
    }

    /** Runs a task later, unless it is cancelled before. */
    Future<?> schedule(Runnable task, long delayNanos);
}

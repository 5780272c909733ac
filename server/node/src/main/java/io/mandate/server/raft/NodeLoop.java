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
     * Runs a task after those that wait.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the loop is shutting down
     */
    void execute(Runnable task);

    /** As {@link #execute}, but after all that has arrived from other members by then was received. */
    void executeAfterReading(Runnable task);

    /**
     * Makes a call that is quick as a rule, but may block, without a change of threads; {@code then} runs on the loop
     * after it. The call must not touch what is confined to the loop, which may go on meanwhile. Called on the loop,
     * and not again before {@code then} runs.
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

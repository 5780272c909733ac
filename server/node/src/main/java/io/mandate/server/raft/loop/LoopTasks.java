package io.mandate.server.raft.loop;

import io.mandate.server.loop.Stalls;
import io.mandate.server.meter.Repairs;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.ReplicationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Lets any thread submit tasks to the node's event loop. Each task runs through {@link LoopEvents}, and is followed by
 * an iteration of the Raft driver, which acts on what the task has changed. Futures and listeners are called in the
 * middle of an event, so the methods that they can call only enqueue work for a later event.
 *
 * <p>Thread-safe, except for {@link #handle}, which is called on the loop.
 */
public final class LoopTasks {
    private final NodeLoop loop;
    private final Logger log;
    private final LoopEvents events;
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private final Stalls stalls = new Stalls();
    private final Repairs repairs = new Repairs();
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile Runnable iteration = () -> {};
    private volatile Runnable afterFailure = () -> {};

    /**
     * Creates the task queue of a node.
     *
     * @param log the logger for the line {@code node-failed}, which operators know under this logger's name
     */
    public LoopTasks(NodeLoop loop, Logger log) {
        this.loop = loop;
        this.log = log;
        this.events = new LoopEvents(log, this::failed);
    }

    /**
     * Sets the loop's callbacks. It must be called once, before the first task. The constructor cannot take them,
     * because the components that run iterations need this object first.
     *
     * @param nextIteration runs on the loop after each {@link #wake}
     * @param failed runs on the loop after an event has thrown
     */
    public void attach(Runnable nextIteration, Runnable failed) {
        iteration = nextIteration;
        afterFailure = failed;
    }

    /** What the node has repaired by itself. */
    public Repairs repairs() {
        return repairs;
    }

    /** The time of the loop's monotonic clock. */
    public long nanoTime() {
        return loop.nanoTime();
    }

    /** Schedules an iteration of the loop, because a group has new work. */
    public void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            try {
                loop.executeAfterReading(this::runIteration);
            } catch (RejectedExecutionException stopping) {
                // The node is stopping, and fails the waiting requests itself.
            }
        }
    }

    private void runIteration() {
        woken.set(false);
        iteration.run();
    }

    /** Handles an event without a change of threads, and without an iteration after it. Called on the loop. */
    public void handle(Runnable event) {
        events.handle(event);
    }

    /** Runs a task on the loop, and then an iteration. After the node has stopped it has no effect. */
    public void execute(Runnable task) {
        try {
            loop.execute(() -> {
                events.handle(task);
                wake();
            });
        } catch (RejectedExecutionException stopping) {
            log.debug("task-dropped cause=\"the node is stopping\"");
        }
    }

    /**
     * Runs a task on the loop and returns its result. Fails with STOPPED if the node has stopped or failed, or if the
     * task throws, which makes the node fail.
     */
    public <T> CompletableFuture<T> submit(Supplier<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            loop.execute(() -> {
                events.handle(() -> result.complete(task.get()));
                if (!result.isDone()) {
                    result.completeExceptionally(ReplicationException.stopping());
                }
                wake();
            });
        } catch (RejectedExecutionException stopping) {
            result.completeExceptionally(ReplicationException.stopping());
        }
        return result;
    }

    /**
     * As {@link NodeLoop#executeBlocking}; {@code then} is an event, without an iteration after it. Called on the loop.
     */
    public void executeBlocking(Runnable call, Runnable then) {
        loop.executeBlocking(call, () -> events.handle(then));
    }

    /** The threads of the node that make no progress. */
    public Stalls stalls() {
        return stalls;
    }

    /**
     * Sets a timer. Its task does not run through {@link LoopEvents}, so it may only make thread-safe calls, such as
     * {@link #execute}.
     */
    public Future<?> schedule(Runnable task, long delayNanos) {
        return loop.schedule(task, delayNanos);
    }

    /** Completes with the reason if an event throws; the node is then unusable. */
    public CompletableFuture<String> failure() {
        return failure;
    }

    /**
     * Handles a bug or a disk failure, which ends the node. The callback must fail the pending requests, because no
     * further iteration will answer or expire them.
     */
    private void failed(String reason) {
        failure.complete(reason);
        afterFailure.run();
    }
}

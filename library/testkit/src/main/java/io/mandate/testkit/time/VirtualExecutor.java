package io.mandate.testkit.time;

import io.mandate.election.internal.time.Scheduler;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * The threads of a virtual process for work and callbacks. They stop with the process, and are not its loop. A task
 * takes no virtual time; for work that takes time, make a chain of tasks with {@link #after}. Confined to the
 * timeline's thread.
 */
public final class VirtualExecutor implements Executor {
    private final VirtualScheduler process;
    private final long delayNanosMax;
    private final RandomGenerator random;

    /** Runs tasks without a delay. */
    public VirtualExecutor(VirtualScheduler process) {
        this(process, 0, new SplittableRandom(0));
    }

    /**
     * Runs each task after a random delay, and so in any order.
     *
     * @param delayNanosMax the longest delay
     */
    public VirtualExecutor(VirtualScheduler process, long delayNanosMax, RandomGenerator random) {
        this.process = process;
        this.delayNanosMax = delayNanosMax;
        this.random = random;
    }

    @Override
    public void execute(Runnable task) {
        process.deliver(delayNanosMax == 0 ? 0 : random.nextLong(delayNanosMax + 1), task);
    }

    /** Runs a task after a delay on the process' monotonic clock: the next step of some work. */
    public Scheduler.Timer after(long delayNanos, Runnable step) {
        return process.deliver(delayNanos, step);
    }
}

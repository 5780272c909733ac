package io.mandate.testkit.time;

import io.mandate.election.internal.time.Scheduler;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * An executor that simulates the worker threads of a process, for work and callbacks. Its tasks run outside the
 * process's event loop, and do not run while the process is paused.
 *
 * <p>A task takes no virtual time. To simulate work that takes time, chain its steps with {@link #after}. Use this
 * class only on the thread that runs the simulation.
 *
 * @apiNote For applications.
 */
public final class VirtualExecutor implements Executor {
    private final VirtualScheduler process;
    private final long delayNanosMax;
    private final RandomGenerator random;

    /** Creates an executor that runs tasks without a delay. */
    public VirtualExecutor(VirtualScheduler process) {
        this(process, 0, new SplittableRandom(0));
    }

    /**
     * Creates an executor that runs each task after a random delay, and therefore in any order.
     *
     * @param delayNanosMax the maximum delay, in nanoseconds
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

    /**
     * Runs the next step of some work after a delay on the process's monotonic clock, and returns a timer that can
     * cancel the step.
     */
    public Scheduler.Timer after(long delayNanos, Runnable step) {
        return process.deliver(delayNanos, step);
    }
}

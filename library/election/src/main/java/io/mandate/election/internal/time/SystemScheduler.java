package io.mandate.election.internal.time;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The production {@link Scheduler}: an event loop on one thread, with the system clocks. */
public final class SystemScheduler implements Scheduler {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final ScheduledThreadPoolExecutor loop;

    /** @param threads creates the thread when the first task comes */
    public SystemScheduler(ThreadFactory threads) {
        loop = new ScheduledThreadPoolExecutor(1, threads);
        loop.setRemoveOnCancelPolicy(true);
        loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        loop.setContinueExistingPeriodicTasksAfterShutdownPolicy(true);
    }

    @Override
    public Moment now() {
        long monotonicNanos = System.nanoTime();
        Instant wall = Instant.now();
        return new Moment(monotonicNanos, wall.getEpochSecond() * NANOS_PER_SECOND + wall.getNano());
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        try {
            Future<?> future = loop.schedule(() -> runUnlessClosed(task), delayNanos, TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    @Override
    public void repeatUntil(CompletableFuture<?> done, long delayNanos, Runnable task) {
        try {
            Future<?> timer =
                    loop.scheduleWithFixedDelay(() -> run(task), delayNanos, delayNanos, TimeUnit.NANOSECONDS);
            var _ = done.whenComplete((_, _) -> timer.cancel(false));
        } catch (RejectedExecutionException closed) {
            // The loop ends its terms before it is closed.
        }
    }

    private void runUnlessClosed(Runnable task) {
        if (!loop.isShutdown()) {
            run(task);
        }
    }

    /**
     * Runs a task, and passes its exception to the thread's uncaught-exception handler. The exception would otherwise
     * stay in a future that is never read.
     */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error defect) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, defect);
        }
    }

    @Override
    public void close() {
        loop.shutdown();
    }
}

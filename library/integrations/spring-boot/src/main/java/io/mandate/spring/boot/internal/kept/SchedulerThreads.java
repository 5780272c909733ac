package io.mandate.spring.boot.internal.kept;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Gives single runs of a task to Spring's scheduler as if they were repetitions. The scheduler then chooses the same
 * thread and error handler as for the task itself, which for a fixed delay can be another thread than for the rest.
 *
 * @param task the task as Spring has built it, which may name a scheduler
 */
record SchedulerThreads(TaskScheduler springs, Runnable task, boolean hasFixedDelay) {
    private static final Duration NO_REPETITION = Duration.ofDays(36_500);

    /** Whether a task can name its scheduler, as it can since Spring 6.1. */
    private static final boolean HAS_QUALIFIERS = ClassUtils.hasMethod(SchedulingAwareRunnable.class, "getQualifier");

    void execute(Runnable run) {
        if (hasFixedDelay) {
            CompletableFuture<Future<?>> repetitions = new CompletableFuture<>();
            repetitions.complete(springs.scheduleWithFixedDelay(
                    new LikeTask(task, () -> {
                        repetitions.join().cancel(false);
                        run.run();
                    }),
                    NO_REPETITION));
        } else {
            AtomicBoolean isDue = new AtomicBoolean(true);
            var unused = springs.schedule(
                    new LikeTask(task, run),
                    context -> isDue.getAndSet(false) ? context.getClock().instant() : null);
        }
    }

    /**
     * Schedules a task and cancels it. As without a job, a wrong name of a scheduler then stops the start, and the
     * scheduler starts the thread that keeps the JVM alive.
     */
    void resolve() {
        Future<?> never = springs.schedule(
                new LikeTask(task, () -> {}), springs.getClock().instant().plus(NO_REPETITION));
        never.cancel(false);
    }

    private record LikeTask(Runnable task, Runnable work) implements SchedulingAwareRunnable {
        @Override
        public void run() {
            work.run();
        }

        @Override
        public boolean isLongLived() {
            return task instanceof SchedulingAwareRunnable aware && aware.isLongLived();
        }

        @Override
        public @Nullable String getQualifier() {
            return HAS_QUALIFIERS && task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
        }

        @Override
        public String toString() {
            return task.toString();
        }
    }
}

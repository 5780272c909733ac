package io.mandate.spring.boot.internal.scheduling;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/**
 * Gives single runs of a task to Spring's scheduler as if they were repetitions. The scheduler then chooses the same
 * thread and error handler as for the task itself, which for a fixed delay can be another thread than for the rest.
 *
 * @param task the task as Spring has built it, which may name a scheduler
 */
record SchedulerThreads(TaskScheduler springs, Runnable task, boolean hasFixedDelay) {
    private static final Duration NEVER = Duration.ofDays(36_500);
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    void execute(Runnable run) {
        CompletableFuture<@Nullable Future<?>> repetitions = new CompletableFuture<>();
        AtomicBoolean hasBegun = new AtomicBoolean();
        Runnable once = new LikeTask(task, () -> {
            if (hasBegun.compareAndSet(false, true)) {
                repetitions.thenAccept(rest -> Optional.ofNullable(rest).ifPresent(future -> future.cancel(false)));
                run.run();
            }
        });
        repetitions.complete(
                hasFixedDelay
                        ? springs.scheduleWithFixedDelay(once, RETRY_MAX)
                        : springs.schedule(once, untilBegun(hasBegun)));
    }

    /** Fires at once, and again with doubling pauses, because a decorator may fail before it calls the task. */
    private static Trigger untilBegun(AtomicBoolean hasBegun) {
        AtomicLong pauseSeconds = new AtomicLong();
        return context -> hasBegun.get()
                ? null
                : context.getClock()
                        .instant()
                        .plusSeconds(pauseSeconds.getAndUpdate(last -> Math.clamp(2 * last, 1, RETRY_MAX.toSeconds())));
    }

    /**
     * Schedules a task and cancels it. As without a job, a wrong name of a scheduler then stops the start, and the
     * scheduler starts the thread that keeps the JVM alive.
     */
    void resolve() {
        Future<?> never =
                springs.schedule(new LikeTask(task, () -> {}), Instant.now().plus(NEVER));
        // A mock returns no future.
        Optional.ofNullable(never).ifPresent(future -> future.cancel(false));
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
            return task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
        }

        @Override
        public String toString() {
            return task.toString();
        }
    }
}

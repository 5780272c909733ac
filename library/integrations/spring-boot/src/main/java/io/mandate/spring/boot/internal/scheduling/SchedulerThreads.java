package io.mandate.spring.boot.internal.scheduling;

import io.mandate.election.spi.trigger.FrameworkScheduler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.scheduling.support.TaskUtils;

/**
 * Gives single runs of a task to Spring's scheduler as if they were repetitions. The scheduler then chooses the same
 * thread and error handler as for the task itself, which for a fixed delay can be another thread than for the rest.
 *
 * @param task the task as Spring has built it, which may name a scheduler
 */
record SchedulerThreads(
        TaskScheduler springs, DeclaredTask declared, Runnable task, boolean hasFixedDelay, BooleanSupplier isClosing)
        implements FrameworkScheduler {
    private static final Duration NEVER = Duration.ofDays(36_500);
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    @Override
    public void execute(Runnable run) {
        var _ = submit(new Once(run), hasFixedDelay);
    }

    /**
     * The future of a task with a fixed delay is that task, with the scheduler's decorator and error handler around it.
     * A scheduler of another make may return another future, and the task then runs without them.
     */
    @Override
    public void executeHere(Runnable run) {
        Once once = new Once(run);
        submit(once, true)
                .ifPresent(future -> (future instanceof Runnable decorated
                                ? decorated
                                : TaskUtils.decorateTaskWithErrorHandler(once, null, true))
                        .run());
    }

    /** A run that a closing scheduler rejects waits until the election is left, so the next leader runs its slot. */
    private Optional<Future<?>> submit(Once once, boolean withFixedDelay) {
        try {
            Optional<Future<?>> future = Optional.ofNullable(
                    withFixedDelay
                            ? springs.scheduleWithFixedDelay(once, RETRY_MAX)
                            : springs.schedule(once, untilBegun(once.hasBegun)));
            future.ifPresent(once.repetitions::complete);
            return future;
        } catch (RejectedExecutionException rejected) {
            if (!isClosing.getAsBoolean()) {
                throw rejected;
            }
            return Optional.empty();
        }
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
     * Schedules a task and cancels it, and returns the zone of the clock that its trigger has got. Spring's router of
     * tasks does not tell that zone. As without a job, a wrong name of a scheduler then fails the startup, and the
     * scheduler starts the thread that keeps the JVM alive.
     */
    ZoneId resolve() {
        // A mock asks no trigger, and returns no future.
        CompletableFuture<ZoneId> zone = new CompletableFuture<>();
        Future<?> never = springs.schedule(new Once(() -> {}), context -> {
            zone.complete(context.getClock().getZone());
            return context.getClock().instant().plus(NEVER);
        });
        Optional.ofNullable(never).ifPresent(future -> future.cancel(false));
        return zone.getNow(ZoneId.systemDefault());
    }

    /** Returns the name of the scheduler that the task asks for; empty for the default one. */
    String qualifier() {
        return task instanceof SchedulingAwareRunnable aware
                ? Objects.requireNonNullElse(aware.getQualifier(), "")
                : "";
    }

    /** One run. It has the class of Spring's own task, from which tracing agents read the name of the method. */
    private final class Once extends ScheduledMethodRunnable {
        final AtomicBoolean hasBegun = new AtomicBoolean();
        final CompletableFuture<Future<?>> repetitions = new CompletableFuture<>();
        private final Runnable run;

        Once(Runnable run) {
            super(declared.target(), declared.method(), qualifier(), () -> ObservationRegistry.NOOP);
            this.run = run;
        }

        @Override
        public void run() {
            if (hasBegun.compareAndSet(false, true)) {
                var _ = repetitions.thenAccept(future -> future.cancel(false));
                run.run();
            }
        }

        @Override
        public boolean isLongLived() {
            return task instanceof SchedulingAwareRunnable aware && aware.isLongLived();
        }

        @Override
        public String toString() {
            return task.toString();
        }
    }
}

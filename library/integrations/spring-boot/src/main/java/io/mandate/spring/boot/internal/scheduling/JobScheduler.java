package io.mandate.spring.boot.internal.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/**
 * Makes a job of each task that is declared as one, and passes all other tasks on to Spring's scheduler.
 *
 * @param declarations finds the declaration of a task
 */
record JobScheduler(
        TaskScheduler springs, Supplier<ScheduledJobs> jobs, Function<Runnable, Optional<DeclaredTask>> declarations)
        implements TaskScheduler {
    @Override
    public Clock getClock() {
        // A mock has no clock.
        return Objects.requireNonNullElse(springs.getClock(), Clock.system(ZoneId.systemDefault()));
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        return asJob(task, zone -> SpringTrigger.of(trigger, zone), false)
                .orElseGet(() -> springs.schedule(task, trigger));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant start) {
        return asJob(task, zone -> SpringTrigger.once(until(start)), false)
                .orElseGet(() -> springs.schedule(task, start));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
        return asJob(task, zone -> SpringTrigger.periodic(until(start), period, true), false)
                .orElseGet(() -> springs.scheduleAtFixedRate(task, start, period));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
        return asJob(task, zone -> SpringTrigger.periodic(Duration.ZERO, period, true), false)
                .orElseGet(() -> springs.scheduleAtFixedRate(task, period));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
        return asJob(task, zone -> SpringTrigger.periodic(until(start), delay, false), true)
                .orElseGet(() -> springs.scheduleWithFixedDelay(task, start, delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return asJob(task, zone -> SpringTrigger.periodic(Duration.ZERO, delay, false), true)
                .orElseGet(() -> springs.scheduleWithFixedDelay(task, delay));
    }

    private Duration until(Instant start) {
        return Duration.between(getClock().instant(), start);
    }

    private Optional<ScheduledFuture<?>> asJob(
            Runnable task, Function<ZoneId, SpringTrigger> trigger, boolean hasFixedDelay) {
        return declarations
                .apply(task)
                .map(declared -> jobs.get().add(declared, task, trigger, springs, hasFixedDelay));
    }
}

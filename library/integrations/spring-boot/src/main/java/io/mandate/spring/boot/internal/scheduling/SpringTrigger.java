package io.mandate.spring.boot.internal.scheduling;

import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.PeriodicTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** The times of a job, as Spring's scheduler computes them. Thread-safe. */
final class SpringTrigger implements JobTrigger {

    /** The field of a cron trigger with its zone, which has no getter. */
    private static final String ZONE = "zoneId";

    private static final String ONCE = "once in each process";

    private final String description;
    private final Trigger trigger;
    private final boolean hasFixedTimes;

    /** The distance between runs; null if it is not fixed. */
    private final @Nullable Duration period;

    private final AtomicInteger starts = new AtomicInteger();
    private volatile @Nullable Executor threads;

    /** Whether a run of the schedule has begun in this process. */
    private final AtomicBoolean hasRun;

    private SpringTrigger(
            String description,
            Trigger trigger,
            boolean hasFixedTimes,
            @Nullable Duration period,
            AtomicBoolean hasRun) {
        this.description = description;
        this.trigger = trigger;
        this.hasFixedTimes = hasFixedTimes;
        this.period = period;
        this.hasRun = hasRun;
    }

    /** @param zone the zone of the scheduler's clock, which applies to a cron expression that names none */
    static SpringTrigger of(Trigger trigger, ZoneId zone) {
        if (trigger.getClass() == PeriodicTrigger.class && trigger instanceof PeriodicTrigger periodic) {
            return periodic(
                    Objects.requireNonNullElse(periodic.getInitialDelayDuration(), Duration.ZERO),
                    periodic.getPeriodDuration(),
                    periodic.isFixedRate());
        } else if (trigger.getClass() == CronTrigger.class
                && trigger instanceof CronTrigger cron
                && new DirectFieldAccessor(cron).isReadableProperty(ZONE)) {
            DirectFieldAccessor fields = new DirectFieldAccessor(cron);
            ZoneId own = fields.getPropertyValue(ZONE) instanceof ZoneId named ? named : zone;
            return new SpringTrigger(
                    "cron " + cron.getExpression() + " " + own,
                    new CronTrigger(cron.getExpression(), own),
                    true,
                    null,
                    new AtomicBoolean());
        }
        Clock clock = Clock.system(zone);
        Trigger inZone = context -> {
            SimpleTriggerContext same = new SimpleTriggerContext(clock);
            same.update(context.lastScheduledExecution(), context.lastActualExecution(), context.lastCompletion());
            return trigger.nextExecution(same);
        };
        return new SpringTrigger("by its trigger", inZone, false, null, new AtomicBoolean());
    }

    /** A period of more than ten years is the idiom for a task that runs once. */
    static SpringTrigger periodic(Duration initialDelay, Duration period, boolean hasFixedRate) {
        if (period.compareTo(Schedule.PERIOD_MAX) > 0) {
            return once(initialDelay);
        }
        Instant first = Instant.now().plus(initialDelay);
        Trigger trigger = context -> {
            Instant last = hasFixedRate ? context.lastScheduledExecution() : context.lastCompletion();
            return last == null ? notBeforeNow(first) : last.plus(period);
        };
        String description = hasFixedRate ? "every " + period + " from its start" : period + " after each run";
        return new SpringTrigger(description, trigger, false, period, new AtomicBoolean());
    }

    static SpringTrigger once(Duration initialDelay) {
        Instant first = Instant.now().plus(initialDelay);
        AtomicBoolean hasRun = new AtomicBoolean();
        return new SpringTrigger(ONCE, context -> hasRun.get() ? null : notBeforeNow(first), false, null, hasRun);
    }

    private static Instant notBeforeNow(Instant time) {
        return Collections.max(List.of(time, Instant.now()));
    }

    Optional<Duration> period() {
        return Optional.ofNullable(period);
    }

    /** Whether this is the trigger of a one-time task that has begun. */
    boolean isSpent() {
        return description.equals(ONCE) && hasRun.get();
    }

    void began(Run run) {
        hasRun.compareAndSet(false, !run.requested());
    }

    /**
     * Returns the schedule for a start of the job. After a further start in this process, Spring would go on from its
     * last run.
     */
    Schedule schedule(Executor threads) {
        starts.incrementAndGet();
        this.threads = threads;
        return FrameworkJobs.schedule(this);
    }

    @Override
    public Optional<Executor> threads() {
        return Optional.ofNullable(threads);
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public boolean isDescribed() {
        return hasFixedTimes || period != null;
    }

    @Override
    public boolean hasFixedTimes() {
        return hasFixedTimes;
    }

    @Override
    public boolean restarts() {
        return starts.get() <= 1;
    }

    @Override
    public Optional<Instant> first() {
        return Optional.ofNullable(trigger.nextExecution(new SimpleTriggerContext()));
    }

    @Override
    public Optional<Instant> after(Instant slot, Instant began, Instant ended) {
        return Optional.ofNullable(trigger.nextExecution(new SimpleTriggerContext(slot, began, ended)));
    }
}

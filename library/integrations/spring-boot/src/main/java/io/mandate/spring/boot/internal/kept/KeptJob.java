package io.mandate.spring.boot.internal.kept;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.RunWork;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.spi.FrameworkJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A kept job, and the future by which Spring shows its next run and cancels it. Thread-safe. */
final class KeptJob extends CompletableFuture<Object> implements ScheduledFuture<Object> {
    final String name;

    private final SpringTrigger trigger;
    private final RunWork work;
    private final UnaryOperator<ScheduleBuilder> settings;
    private volatile @Nullable LeaderSchedule schedule;

    KeptJob(String name, SpringTrigger trigger, RunWork work, UnaryOperator<ScheduleBuilder> settings) {
        this.name = name;
        this.trigger = trigger;
        this.work = work;
        this.settings = settings;
    }

    void startIn(Election election) {
        if (schedule != null) {
            trigger.goesOn();
        }
        schedule = settings.apply(election.schedule(FrameworkJobs.schedule(trigger)))
                .name(name)
                .startRuns(work);
    }

    Optional<LeaderSchedule> schedule() {
        return Optional.ofNullable(schedule);
    }

    /** Returns 0 unless this instance leads, and waits for the job's next slot. */
    @Override
    public long getDelay(TimeUnit unit) {
        return schedule()
                .flatMap(started -> started.health().slot())
                .map(slot -> unit.convert(Duration.between(Instant.now(), slot)))
                .orElse(0L);
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
    }
}

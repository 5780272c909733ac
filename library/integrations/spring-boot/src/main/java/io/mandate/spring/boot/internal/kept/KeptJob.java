package io.mandate.spring.boot.internal.kept;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Run;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.spi.FrameworkJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A kept job, and the future by which Spring shows its next run and cancels it. Thread-safe. */
final class KeptJob extends CompletableFuture<Object> implements ScheduledFuture<Object> {
    final String name;

    private final SpringTrigger trigger;
    private final KeptRuns runs;
    private final Executor threads;
    private final UnaryOperator<ScheduleBuilder> settings;
    private volatile @Nullable LeaderSchedule schedule;

    /** The thread that runs the task; null between runs. Guarded by this object. */
    private @Nullable Thread running;

    KeptJob(
            String name,
            SpringTrigger trigger,
            KeptRuns runs,
            Executor threads,
            UnaryOperator<ScheduleBuilder> settings) {
        this.name = name;
        this.trigger = trigger;
        this.runs = runs;
        this.threads = threads;
        this.settings = settings;
    }

    void startIn(Election election) {
        if (schedule != null) {
            trigger.goesOn();
        }
        schedule = settings.apply(election.schedule(FrameworkJobs.schedule(trigger)))
                .name(name)
                .startRuns(run -> runs.onScheduler(run, threads, task -> runHere(run, task)));
    }

    private void runHere(Run run, Runnable task) {
        trigger.began(run);
        setRunning(Thread.currentThread());
        try {
            task.run();
        } finally {
            setRunning(null);
        }
    }

    private synchronized void setRunning(@Nullable Thread thread) {
        running = thread;
    }

    @Override
    public boolean cancel(boolean interrupts) {
        synchronized (this) {
            if (interrupts && running != null && !isDone()) {
                running.interrupt();
            }
        }
        return super.cancel(interrupts);
    }

    boolean isSpent() {
        return trigger.isSpent();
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

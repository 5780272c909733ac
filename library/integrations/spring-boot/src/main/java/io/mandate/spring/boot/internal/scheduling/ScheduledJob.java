package io.mandate.spring.boot.internal.scheduling;

import io.mandate.election.LeaderSchedule;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.trigger.FrameworkScheduler;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.RunStream;
import io.mandate.spring.boot.internal.jobs.JobThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** A job on Spring's scheduler, and the future by which Spring shows its next run and cancels it. Thread-safe. */
final class ScheduledJob extends CompletableFuture<Object> implements ScheduledFuture<Object>, JobThreads {
    private final DeclaredTask declared;
    private final SpringTrigger trigger;
    private final FrameworkScheduler scheduler;
    private final FrameworkJobs.Threads threads;
    private final Supplier<Optional<LeaderSchedule>> schedule;

    /** The thread that runs the task; null between runs. Guarded by this object. */
    private @Nullable Thread running;

    ScheduledJob(
            DeclaredTask declared,
            SpringTrigger trigger,
            FrameworkScheduler scheduler,
            FrameworkJobs.Threads threads,
            Supplier<Optional<LeaderSchedule>> schedule) {
        this.declared = declared;
        this.trigger = trigger;
        this.scheduler = scheduler;
        this.threads = threads;
        this.schedule = schedule;
    }

    @Override
    public void run(Run run, RunWork work) throws Exception {
        RunStream stream = new RunStream();
        threads.continueOn(run, scheduler, () -> {
            trigger.began(run);
            setRunning(Thread.currentThread());
            try {
                runHere(run, work, stream);
            } catch (Exception failure) {
                ReflectionUtils.rethrowRuntimeException(failure);
            } finally {
                setRunning(null);
            }
        });
        stream.await();
    }

    @Override
    public void runInCheck(Run run, RunWork work) throws Exception {
        RunStream stream = new RunStream();
        runHere(run, work, stream);
        stream.await();
    }

    private void runHere(Run run, RunWork work, RunStream stream) throws Exception {
        if (Calls.isDeferred(declared.method())) {
            stream.subscribe(run, work);
        } else {
            work.run(run);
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

    /**
     * Ends this job if another one of its name succeeds it. A task in code does that once this one has no run left. A
     * method does it at once, because a refresh builds a bean's new object before it destroys the old one.
     */
    void giveWayTo(DeclaredTask next) {
        if (declared.isInCode()
                ? next.isInCode() && trigger.isSpent()
                : declared.method().equals(next.method())) {
            complete(declared.name());
        }
    }

    /** Returns 0 unless this instance leads, and waits for the job's next slot. */
    @Override
    public long getDelay(TimeUnit unit) {
        return schedule.get()
                .filter(started -> !isDone())
                .flatMap(started -> started.health().slot())
                .map(slot -> unit.convert(Duration.between(Instant.now(), slot)))
                .orElse(0L);
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
    }
}

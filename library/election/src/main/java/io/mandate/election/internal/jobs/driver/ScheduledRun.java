package io.mandate.election.internal.jobs.driver;

import io.mandate.election.JobRun;
import io.mandate.election.Run;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.HeldTerm;
import io.mandate.election.internal.jobs.machine.JobsEffect;
import io.mandate.election.internal.jobs.machine.JobsEvent;
import io.mandate.election.internal.jobs.rules.FailureText;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** One run of a job's work on a worker thread, with its time limit. It may outlast its term. Runs on the loop. */
final class ScheduledRun {
    /** A run counts as stuck if it has not returned this long after its interruption. */
    private static final long STUCK_NANOS = 1_000_000_000;

    /** How long a run may wait for a framework's thread before that is logged. */
    private static final Duration THREAD_WAIT_LOGGED = Duration.ofMinutes(5);

    private static final String DRAINED = "the drain timeout has passed";

    private final OpenSchedule job;
    private final JobRun run;
    private final RunClock signals;
    private final HeldTerm term;
    private final Scheduler scheduler;
    private final Executor workers;
    private final Consumer<JobsEvent> jobs;
    private final InterruptibleRun thread;
    private final SlowRunWatch slowness;
    private final Duration drainTimeout;
    private final Optional<RunPlaces> places;
    private final Runnable atPlace = this::hasPlace;
    private final List<Scheduler.Timer> timers = new ArrayList<>();
    private volatile boolean begun;
    private boolean interrupted;
    private boolean timedOut;
    private boolean drained;
    private boolean stuck;
    private String whyCutOff = DRAINED;

    private boolean hasReturned;

    ScheduledRun(
            OpenSchedule job,
            HeldTerm term,
            JobsEffect.StartWork start,
            ElectionDriver election,
            Consumer<JobsEvent> jobs) {
        Scheduler loop = election.loop().scheduler();
        this.job = job;
        this.run = start.run();
        this.scheduler = loop;
        this.workers = job.settings
                .policy()
                .trigger()
                .flatMap(JobTrigger::threads)
                .orElse(election.candidate().workers());
        this.jobs = jobs;
        this.term = term;
        this.signals = new RunClock(job, term.token(), start, election, this::timeLimitPassed);
        this.thread = new InterruptibleRun(
                election.candidate().threads(),
                () -> {
                    // The term may have ended while the task waited in the executor.
                    if (!term.isOver()) {
                        begun = true;
                        call(new Run(term.term(), job.name(), run.slot(), run.attempt(), run.requested()));
                    }
                },
                thrown -> loop.execute(() -> returned(thrown)));
        this.slowness = new SlowRunWatch(job.reports, loop, signals, thread::where, this::leavePlace);
        this.drainTimeout = election.options().drainTimeout();
        this.places = job.settings.whole().map(ScheduleSettings.Whole::places);
    }

    /** Calls the job's work, with the job, slot and token in the MDC. Runs on the worker thread. */
    private void call(Run shown) throws Exception {
        Map<String, String> before = MDC.getCopyOfContextMap();
        MDC.put("mandate.job", shown.job());
        MDC.put("mandate.slot", shown.slot().toString());
        MDC.put("mandate.token", Long.toString(shown.term().token()));
        signals.open(shown);
        Runnable endOfLasting = lasts() ? term.lineage().beginLasting(shown.term()) : () -> {};
        try {
            job.work.run(shown);
        } finally {
            endOfLasting.run();
            signals.close(shown);
            MDC.setContextMap(Objects.requireNonNullElse(before, Map.of()));
        }
    }

    void start(Optional<Duration> overrunAfter) {
        job.reports.began(run);
        overrunAfter.ifPresent(wait ->
                after(wait.toNanos(), () -> job.reports.stuck(run, "its next slot is overdue", thread.where())));
        if (lasts()) {
            after(THREAD_WAIT_LOGGED.toNanos(), () -> {
                if (!signals.hasBegunWork()) {
                    job.reports.waitsForThread(run);
                }
            });
        }
        if (places.map(limited -> limited.take(atPlace)).orElse(true)) {
            work();
        } else {
            signals.waitsForPlace();
        }
    }

    /** Whether the run goes on after its term, on a framework's thread. */
    boolean lasts() {
        return job.settings.policy().runsLast();
    }

    boolean hasReturned() {
        return hasReturned;
    }

    /** Handles the end of the run's term. */
    void termEnded() {
        if (lasts()) {
            makeWay(false);
        } else {
            interrupt("its term is over");
        }
    }

    /** Interrupts a lasting run, because the candidate with this token has begun another. */
    void replacedBy(long token) {
        term.lineage().replacedBy(token);
        drained = true;
        whyCutOff = "another instance runs the job";
        interrupt(whyCutOff);
    }

    /** Stops waiting for a lasting run, because its framework has shut down, and has interrupted it if it ever does. */
    void abandon() {
        if (!hasReturned) {
            drained = true;
            whyCutOff = "its scheduler has shut down without waiting for it";
            after(STUCK_NANOS, () -> signals.abandoned().complete(true));
        }
    }

    private void hasPlace() {
        signals.hasPlace().thenAccept(begins -> {
            if (begins) {
                work();
            } else {
                returned(null);
            }
        });
    }

    private void work() {
        signals.start();
        slowness.check();
        try {
            workers.execute(thread);
        } catch (OutOfMemoryError noThread) {
            // The job would otherwise wait for ever for this run to return.
            scheduler.execute(() -> returned(null));
            throw noThread;
        }
    }

    private void timeLimitPassed() {
        timedOut = true;
        job.reports.timedOut(run, job.settings.timeLimit().orElseThrow());
        interrupt("its time limit has passed");
    }

    /**
     * Prepares for a hand-over. A run that still waits for a permit ends, so that the next leader begins it instead. A
     * run in pieces {@linkplain RunClock#yields stops} between two of them before the drain timeout has passed.
     *
     * @param drains whether the run will be interrupted at the drain timeout
     */
    void makeWay(boolean drains) {
        signals.makeWay();
        if (signals.withdraw()) {
            thread.interrupt();
            leaveQueue();
        } else if (drains) {
            drains();
        }
    }

    /** Notes that the run will be interrupted at the drain timeout. */
    void drains() {
        signals.drainsWithin(drainTimeout);
    }

    private void leavePlace() {
        places.ifPresent(limited -> limited.leave(atPlace));
    }

    private void leaveQueue() {
        if (places.filter(limited -> limited.cancel(atPlace)).isPresent()) {
            scheduler.execute(() -> returned(null));
        }
    }

    private void after(long nanos, Runnable task) {
        timers.add(scheduler.schedule(nanos, task));
    }

    /** Interrupts the work because the candidate has to hand over. */
    void drainOverdue() {
        drained = true;
        interrupt(DRAINED);
    }

    /**
     * Interrupts the work, and reports the run as stuck if it does not return in time.
     *
     * @param why the reason for the interruption, which is logged if the run is stuck
     */
    void interrupt(String why) {
        thread.interrupt();
        leaveQueue();
        if (!interrupted && !hasReturned) {
            interrupted = true;
            after(STUCK_NANOS, () -> {
                stuck = true;
                job.reports.stuck(run, "it ignores its interruption; " + why, thread.where());
                jobs.accept(new JobsEvent.Stuck(job.name()));
            });
        }
    }

    private void returned(@Nullable Throwable thrown) {
        hasReturned = true;
        timers.forEach(Scheduler.Timer::cancel);
        slowness.stop();
        leavePlace();
        boolean hasBegun = begun && signals.hasBegunWork();
        CompletableFuture<Boolean> noted = signals.end();
        JobRun ended = resultOf(signals.run(), hasBegun, thrown);

        // A partition that has not begun goes on too, because others have done their part of the slot.
        boolean continues = ended.result() == JobRun.Result.CUT_OFF
                && (hasBegun ? signals.hasYielded() : places.isPresent() || lasts());
        noted.thenRunAsync(
                () -> jobs.accept(new JobsEvent.Returned(
                        job.name(),
                        ended,
                        thrown,
                        hasBegun,
                        continues,
                        signals.report(),
                        term.isOver(),
                        term.refusal())),
                noted.isDone() ? Runnable::run : scheduler::execute);
    }

    /**
     * Determines the run's result. An interruption counts only if it has ended the work, because some work, such as a
     * JDBC call, ignores the interruption and commits.
     */
    private JobRun resultOf(JobRun worked, boolean hasBegun, @Nullable Throwable thrown) {
        Optional<Instant> now = Optional.of(scheduler.now().wallTime());
        boolean stopped = thrown != null || (!stuck && thread.hasHeededInterruption());
        if (!hasBegun) {
            return JobRuns.ended(worked, Optional.empty(), JobRun.Result.CUT_OFF, "its work has not begun");
        } else if (timedOut && stopped) {
            String failure = "interrupted after " + job.settings.timeLimit().orElseThrow();
            return JobRuns.ended(worked, now, JobRun.Result.TIMED_OUT, failure);
        } else if ((drained || signals.hasYielded()) && stopped) {
            return JobRuns.ended(worked, Optional.empty(), JobRun.Result.CUT_OFF, JobRecordText.shortened(whyCutOff));
        } else if (thrown != null) {
            return JobRuns.ended(
                    worked,
                    now,
                    JobRun.Result.FAILED,
                    FailureText.of(thrown, job.settings.policy())
                            + signals.pieces().names(true));
        }
        int lost = signals.pieces().lostInSlot();
        return JobRuns.ended(
                worked,
                now,
                JobRun.Result.SUCCEEDED,
                lost == 0
                        ? ""
                        : "lost pieces that run at most once: " + lost
                                + signals.pieces().names(false));
    }
}

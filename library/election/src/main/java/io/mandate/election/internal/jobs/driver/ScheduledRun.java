package io.mandate.election.internal.jobs.driver;

import io.mandate.election.JobRun;
import io.mandate.election.Run;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.HeldTerm;
import io.mandate.election.internal.jobs.machine.JobsEffect;
import io.mandate.election.internal.jobs.machine.JobsEvent;
import io.mandate.election.internal.jobs.rules.FailureText;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** One run of a job's work on a worker thread, with its time limit. It may outlast its term. Runs on the loop. */
final class ScheduledRun {
    /** A run counts as stuck if it has not returned this long after its interruption. */
    private static final long STUCK_NANOS = 1_000_000_000;

    private static final String DRAINED = "the drain timeout has passed";

    private final OpenSchedule job;
    private final JobRun run;
    private final RunClock signals;
    private final HeldTerm term;
    private final Scheduler scheduler;
    private final Executor workers;
    private final Consumer<JobsEvent> jobs;
    private final InterruptibleRun thread;
    private final List<Scheduler.Timer> timers = new ArrayList<>();
    private volatile boolean begun;
    private boolean interrupted;
    private boolean timedOut;
    private boolean drained;
    private boolean stuck;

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
        this.workers = election.candidate().workers();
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
    }

    /** Calls the job's work, with the job, slot and token in the MDC. Runs on the worker thread. */
    private void call(Run shown) throws Exception {
        Map<String, String> before = MDC.getCopyOfContextMap();
        MDC.put("mandate.job", shown.job());
        MDC.put("mandate.slot", shown.slot().toString());
        MDC.put("mandate.token", Long.toString(shown.term().token()));
        signals.open(shown);
        try {
            job.work.run(shown);
        } finally {
            signals.close(shown);
            MDC.setContextMap(Objects.requireNonNullElse(before, Map.of()));
        }
    }

    void start(Optional<Duration> overrunAfter) {
        job.reports.began(run);
        signals.start();
        overrunAfter.ifPresent(wait ->
                after(wait.toNanos(), () -> job.reports.stuck(run, "its next slot is overdue", thread.where())));
        workers.execute(thread);
    }

    private void timeLimitPassed() {
        timedOut = true;
        job.reports.timedOut(run, job.settings.timeLimit().orElseThrow());
        interrupt("its time limit has passed");
    }

    /** Ends the run if it still waits for its first connection, so that the next leader begins it instead. */
    void withdraw() {
        if (signals.withdraw()) {
            thread.interrupt();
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
        if (!interrupted) {
            interrupted = true;
            after(STUCK_NANOS, () -> {
                stuck = true;
                job.reports.stuck(run, "it ignores its interruption; " + why, thread.where());
                jobs.accept(new JobsEvent.Stuck(job.name()));
            });
        }
    }

    /**
     * Determines the run's result. An interruption counts only if it has ended the work, because some work, such as a
     * JDBC call, ignores the interruption and commits.
     */
    private void returned(@Nullable Throwable thrown) {
        timers.forEach(Scheduler.Timer::cancel);
        boolean hasBegun = begun && signals.hasBegunWork();
        JobRun worked = signals.end();
        Optional<Instant> now = Optional.of(scheduler.now().wallTime());
        boolean stopped = thrown != null || (!stuck && thread.hasHeededInterruption());
        JobRun ended;
        if (!hasBegun) {
            ended = JobRuns.ended(worked, Optional.empty(), JobRun.Result.CUT_OFF, "its work has not begun");
        } else if (timedOut && stopped) {
            String failure = "interrupted after " + job.settings.timeLimit().orElseThrow();
            ended = JobRuns.ended(worked, now, JobRun.Result.TIMED_OUT, failure);
        } else if ((drained || signals.hasYielded()) && stopped) {
            String why = drained ? DRAINED : "its partition leaves this instance";
            ended = JobRuns.ended(worked, Optional.empty(), JobRun.Result.CUT_OFF, why);
        } else if (thrown == null) {
            ended = JobRuns.ended(worked, now, JobRun.Result.SUCCEEDED, "");
        } else {
            ended = JobRuns.ended(worked, now, JobRun.Result.FAILED, FailureText.of(thrown, job.settings.policy()));
        }
        jobs.accept(new JobsEvent.Returned(
                job.name(), ended, thrown, hasBegun, signals.hasAdvanced(), term.isOver(), term.refusal()));
    }
}

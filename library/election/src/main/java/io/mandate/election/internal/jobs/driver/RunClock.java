package io.mandate.election.internal.jobs.driver;

import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.machine.JobsEffect;
import io.mandate.election.internal.jobs.rules.Attempts;
import io.mandate.election.internal.jobs.rules.JobPolicy;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.rules.Undone;
import io.mandate.election.internal.jobs.rules.WorkReport;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.Unfinished.Wait;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Measures the working time of one run against its time limit. Time spent waiting for a turn does not count. A long
 * wait is marked in the job's record, for the console, and so that a successor knows if the work has not begun. The
 * {@link RunSignals} come from the work's thread; all else is confined to the loop.
 */
final class RunClock extends RunSignals {
    /** A wait is marked in the job's record only after this time, because the mark costs two writes. */
    private static final long MARKED_AFTER_NANOS = 1_000_000_000;

    /** Runs that are due together wait for a framework's one thread, and a crash would lose each that has no mark. */
    private static final long LASTING_MARKED_AFTER_NANOS = 50_000_000;

    private enum Phase {
        WORKING,
        BEFORE_WORK,
        WITHDRAWN
    }

    /** The time until a run is interrupted for a hand-over. */
    private record Drain(Moment began, long timeoutNanos) {}

    private final OpenSchedule job;
    private final Scheduler loop;
    private final RunNotes notes;
    private final Runnable atTimeLimit;
    private final PieceTally pieces;
    private final boolean isResumed;
    private final Optional<Duration> slowAfter;
    private final ElectionDriver election;

    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WORKING);
    private volatile boolean hasAdvanced;
    private volatile @Nullable Drain drain;
    private volatile boolean hasYielded;
    private volatile boolean countsOnce;
    private boolean hasEnded;
    private JobRun run;

    /** When the present wait, or the present stretch of work, began. */
    private Moment since;

    private long workedNanos;
    private Wait waits = Wait.NONE;
    private boolean isMarked;
    private boolean hasPassedLimit;

    /** Fires at the time limit while the run works. While the run waits, it fires when the wait is to be recorded. */
    private Scheduler.@Nullable Timer timer;

    RunClock(OpenSchedule job, long token, JobsEffect.StartWork start, ElectionDriver election, Runnable atTimeLimit) {
        JobKeys keys = job.settings.keys();
        this.job = job;
        this.loop = election.loop().scheduler();
        this.run = start.run();
        this.notes = new RunNotes(
                new JobAdmin(election.store(), keys.election(), () -> loop.now().wallTime()),
                keys,
                token,
                run,
                record -> loop.execute(() -> noted(record)));
        this.pieces = new PieceTally(job, loop, notes, run.slot());

        this.atTimeLimit = atTimeLimit;
        this.isResumed = start.isExtra() && run.attempt() > 1;
        this.since = loop.now();
        this.slowAfter = Undone.slowAfter(job.reports.lastFound());
        this.election = election;
    }

    private void noted(JobRecord record) {
        if (!hasEnded) {
            job.reports.found(record);
        }
    }

    /** Starts or resumes counting the working time. */
    void start() {
        since = loop.now();
        job.settings
                .timeLimit()
                .filter(limit -> !hasPassedLimit)
                .ifPresent(limit -> timer = loop.schedule(Math.max(0, limit.toNanos() - workedNanos), () -> {
                    hasPassedLimit = true;
                    atTimeLimit.run();
                }));
    }

    @Override
    public void waits(boolean beforeWork) {
        if (beforeWork) {
            phase.set(Phase.BEFORE_WORK);
        }
        loop.execute(() -> beginWait(beforeWork ? Wait.BEFORE_WORK : Wait.WITHIN_WORK));
    }

    /** Reports that the run waits for a place among the partitions of its candidate, before it gets a thread. */
    void waitsForPlace() {
        phase.set(Phase.BEFORE_WORK);
        beginWait(Wait.BEFORE_WORK);
    }

    /** Ends the wait for a place. Completes on the loop, with false if the work may not begin any more. */
    CompletableFuture<Boolean> hasPlace() {
        return unmark().thenApplyAsync(
                        unmarked -> unmarked && phase.compareAndSet(Phase.BEFORE_WORK, Phase.WORKING), loop::execute)
                .thenApply(begins -> {
                    endWait();
                    return begins;
                });
    }

    private void beginWait(Wait kind) {
        cancelTimer();
        workedNanos += loop.now().nanosSince(since);
        since = loop.now();
        waits = kind;
        job.reports.waits();
        timer = loop.schedule(
                job.settings.policy().runsLast() ? LASTING_MARKED_AFTER_NANOS : MARKED_AFTER_NANOS, () -> {
                    isMarked = true;
                    notes.write(stored -> stored.with(kind));
                });
    }

    @Override
    public void goesOn() throws InterruptedException {
        CompletableFuture<Boolean> unmarked = new CompletableFuture<>();
        loop.execute(() -> unmark().thenAccept(unmarked::complete));
        try {
            if (phase.get() != Phase.WORKING
                    && !(unmarked.get() && phase.compareAndSet(Phase.BEFORE_WORK, Phase.WORKING))) {
                throw new InterruptedException("the run was withdrawn before its work began");
            }
        } catch (ExecutionException impossible) {
            throw new AssertionError(impossible);
        }
        loop.execute(() -> {
            endWait();
            start();
        });
    }

    private CompletableFuture<Boolean> unmark() {
        cancelTimer();
        boolean was = isMarked;
        isMarked = false;
        if (!was) {
            return CompletableFuture.completedFuture(true);
        }
        // A run is slow by the time since its work began, so the record gets that time.
        Optional<JobRun> begun = Optional.of(beginningNow()).filter(now -> waits == Wait.BEFORE_WORK);
        return notes.write(stored ->
                stored.with(Wait.NONE).with(stored.progress().withRunning(begun.or(stored.progress()::running))));
    }

    private JobRun beginningNow() {
        JobStep.Begin same = new JobStep.Begin(run.slot(), run.attempt(), run.requested());
        return JobRuns.running(same, run.candidate(), loop.now().wallTime());
    }

    private void endWait() {
        if (waits == Wait.BEFORE_WORK) {
            run = beginningNow();
        }
        if (waits != Wait.NONE) {
            job.reports.waited(Duration.ofNanos(loop.now().nanosSince(since)));
        }
        waits = Wait.NONE;
    }

    /**
     * Notes that the run has committed a new piece, which resets the slot's count of setbacks (attempts that were cut
     * off, or lost their connection). Only a repeated attempt has such a count. The change is stored at once, so that a
     * successor sees it after a crash.
     */
    @Override
    public void advanced() {
        if (!hasAdvanced) {
            hasAdvanced = true;
            loop.execute(() -> {
                if (run.attempt() > 1) {
                    JobRun now = run;
                    notes.write(stored -> Attempts.advanced(stored, now));
                }
            });
        }
    }

    /**
     * A partition that moves stops at once if its job is written for any number of repetitions. Any other run goes on
     * for as long as it can expect to finish its next piece without an interruption, which could lose that piece.
     */
    @Override
    public boolean yields() {
        JobPolicy policy = job.settings.policy();
        boolean repeatsAnyway = policy.missedRuns() == MissedRuns.CATCH_UP && policy.attemptsMax() == Integer.MAX_VALUE;
        if ((job.isHandedOver() && repeatsAnyway) || isNearInterruption()) {
            hasYielded = true;
        }
        return hasYielded;
    }

    private boolean isNearInterruption() {
        Drain now = drain;
        return now != null
                && now.timeoutNanos - loop.now().nanosSince(now.began)
                        <= Math.max(now.timeoutNanos / 4, 2 * pieces.longestNanos());
    }

    /** Notes that the run will be interrupted after the given time, unless an earlier call has done so. */
    void drainsWithin(Duration timeout) {
        if (drain == null) {
            drain = new Drain(loop.now(), timeout.toNanos());
        }
    }

    /** A requested run notes its position at once, by which a successor knows that its work counts exactly once. */
    @Override
    public void countsOnce() {
        countsOnce = true;
        loop.execute(() -> {
            if (run.requested() && !hasEnded) {
                pieces.noteBeginning();
            }
        });
    }

    @Override
    public PieceTally pieces() {
        return pieces;
    }

    /** Returns the run, with the time at which its work began. */
    JobRun run() {
        return run;
    }

    boolean hasYielded() {
        return hasYielded;
    }

    @Override
    public boolean isResumed() {
        return isResumed;
    }

    @Override
    public Optional<Duration> slowAfter() {
        return slowAfter;
    }

    @Override
    public CompletableFuture<Boolean> hasOtherCandidate() {
        return election.candidates().handle((all, failure) -> failure == null && all.size() > 1);
    }

    WorkReport report() {
        return new WorkReport(countsOnce, hasAdvanced, pieces.lostInSlot());
    }

    boolean hasBegunWork() {
        return phase.get() == Phase.WORKING;
    }

    /**
     * Cancels a run whose work is still waiting to begin. Returns true if the work has not begun, and so never will.
     */
    boolean withdraw() {
        return phase.compareAndSet(Phase.BEFORE_WORK, Phase.WITHDRAWN);
    }

    /** Stops the clock. Completes when the job's record has the run's losses, or the store has failed. */
    CompletableFuture<Boolean> end() {
        hasEnded = true;
        cancelTimer();
        endWait();
        return pieces.end();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }
}

package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.jobs.machine.JobState.Claims;
import io.mandate.election.internal.jobs.machine.JobState.Deferred;
import io.mandate.election.internal.jobs.machine.JobState.Delayed;
import io.mandate.election.internal.jobs.machine.JobState.Following;
import io.mandate.election.internal.jobs.machine.JobState.Follows;
import io.mandate.election.internal.jobs.machine.JobState.Held;
import io.mandate.election.internal.jobs.machine.JobState.Late;
import io.mandate.election.internal.jobs.machine.JobState.Outlasting;
import io.mandate.election.internal.jobs.machine.JobState.Outlasts;
import io.mandate.election.internal.jobs.machine.JobState.Planning;
import io.mandate.election.internal.jobs.machine.JobState.Reads;
import io.mandate.election.internal.jobs.machine.JobState.RecordingLate;
import io.mandate.election.internal.jobs.machine.JobState.Retired;
import io.mandate.election.internal.jobs.machine.JobState.Running;
import io.mandate.election.internal.jobs.machine.JobState.Runs;
import io.mandate.election.internal.jobs.machine.JobState.Timed;
import io.mandate.election.internal.jobs.machine.JobState.Unready;
import io.mandate.election.internal.jobs.machine.JobState.Waiting;
import io.mandate.election.internal.jobs.machine.JobState.Yielding;
import io.mandate.election.internal.jobs.rules.JobRules;
import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One scheduled job within the {@link JobsMachine}, from its start until it is closed. It holds the job's
 * {@link JobState}, and delegates each event to {@link Leader} while the candidate leads, and to {@link Follower}
 * otherwise. A run that goes on after its term has an {@link Outlaster}.
 */
final class Job {
    final JobSpec spec;
    final Records records;

    /** The number of the last {@link Sweep} that has picked this job for its periodic read. */
    long lastTurn;

    private final JobRules rules;
    private final Step step;
    private final Predicate<Instant> mayBegin;
    private final Follower follower;
    private final Outlaster outlaster;
    private JobState state = new Unready();

    /**
     * The job's transitions for the current term; null without a term. If a run outlasts its term, this stays set until
     * the run has returned.
     */
    private @Nullable Leader leader;

    private boolean closing;
    private boolean drains;
    private Activity activity = Activity.IDLE;
    private @Nullable Moment wakeAt;

    /** When to interrupt the run of a job that is being closed; null if no interruption is pending. */
    private @Nullable Moment drainAt;

    Job(JobSpec spec, Step step, Predicate<Instant> mayBegin) {
        this.spec = spec;
        this.step = step;
        this.mayBegin = due -> !closing && mayBegin.test(due);
        this.rules = new JobRules(spec.policy());
        this.records = new Records(spec, rules, step);
        this.follower = new Follower(records, rules, step);
        this.outlaster = new Outlaster(spec.name(), records, rules, step);
    }

    JobState state() {
        return state;
    }

    private void enter(JobState next) {
        Transitions.require(state, next);
        state = next;
    }

    private Leader leader() {
        return Objects.requireNonNull(leader, "only a leader has this state");
    }

    void ready() {
        if (state instanceof Unready) {
            enter(new Delayed(step.after(spec.initialDelay())));
        }
    }

    void start(@Nullable JobTerm term) {
        records.start();
        takeRole(term);
        step.add(new JobsEffect.Campaign());
    }

    /**
     * Handles the beginning or the end of a term.
     *
     * @param term the new term; null if the last term has ended
     */
    void termChanged(@Nullable JobTerm term) {
        Optional<JobState> outlasting = spec.policy().runsLast() ? outlaster.termChanged(state) : Optional.empty();
        if (outlasting.isPresent()) {
            enter(outlasting.get());
        } else if (state instanceof Running running) {
            step.add(new JobsEffect.Interrupt(spec.name(), true));
            enter(new Late(running.run().slot(), running.isStuck()));
        } else if (state instanceof Late && term == null) {
            step.add(new JobsEffect.Interrupt(spec.name(), true));
        } else if (hasStarted() && !(state instanceof Late)) {
            takeRole(term);
        }
    }

    /**
     * As {@link #termChanged}, but the leader takes the job only after a pause. Called for a job that was idle while
     * the candidate followed.
     */
    void defer(JobTerm term, Duration pause) {
        leader = new Leader(spec, term, records, rules, step, mayBegin);
        records.setOutdated(false);
        enter(new Deferred(step.after(pause)));
    }

    /** Whether the job, as a follower, has seen nothing that is due by this time. */
    boolean followsUntil(Moment time) {
        return !closing && state instanceof Following && restsBeyond(time);
    }

    private void takeRole(@Nullable JobTerm term) {
        records.abandon();
        records.setOutdated(false);
        leader = term == null ? null : new Leader(spec, term, records, rules, step, mayBegin);
        if (closing) {
            retire();
        } else {
            enter(leader == null ? follower.begin() : leader.read());
        }
    }

    /**
     * Handles the store's answer to the job's request.
     *
     * @param answer empty if a further request was sent, or if the request has failed
     */
    void answered(Optional<Records.Answer> answer, @Nullable JobTerm term) {
        if (answer.isPresent() && state instanceof Outlasts outlasts) {
            outlaster
                    .answered(outlasts, answer.get(), leader().term(), term)
                    .ifPresentOrElse(this::enter, () -> takeRole(term));
            if (state instanceof Running) {
                leader = new Leader(spec, Objects.requireNonNull(term), records, rules, step, mayBegin);
            }
        } else if (answer.isPresent()) {
            enter(
                    state instanceof Follows follows
                            ? follower.answered(follows, answer.get())
                            : leader().answered(state, answer.get()));
        } else if (records.retryAt() != null && state instanceof Claims claims) {
            enter(leader().claimFailed(claims));
        }
    }

    void planned(JobsEvent.Planned event) {
        if (state instanceof Planning planning && planning.attempt() == event.attempt()) {
            enter(leader().planned(event.plan()));
        }
    }

    /** Returns when the state's timer or the next try of a request is due. */
    @Nullable
    Moment wakeAt() {
        return wakeAt;
    }

    void woke(@Nullable JobTerm term) {
        switch (state) {
            case Delayed _ -> start(term);
            case Following following -> enter(follower.poll(following));
            case Yielding _, Deferred _ -> enter(leader().read());
            case Waiting waiting -> enter(leader().woke(waiting));
            case Outlasting outlasting -> enter(outlaster.watch(outlasting.run()));
            default -> records.retry();
        }
    }

    void changed() {
        records.setOutdated(true);
        if (state instanceof Waiting) {
            enter(leader().refresh());
        } else if (state instanceof Following following) {
            enter(follower.poll(following));
        }
    }

    /** Returns when an idle job wakes up. Null unless the job waits for its timer, and for nothing else. */
    @Nullable
    Moment restsUntil() {
        return state instanceof Waiting || state instanceof Following ? wakeAt : null;
    }

    /** Whether the job may stay idle past this time, without sending a request, unless something wakes it. */
    boolean restsBeyond(Moment time) {
        Moment until = restsUntil();
        return until != null && (until.nanosSince(time) > 0 || (state instanceof Waiting waiting && waiting.paused()));
    }

    boolean mayResume() {
        return state instanceof Held held && !step.termIsOver() && mayBegin.test(held.due());
    }

    void resume() {
        enter(leader().read());
    }

    void stuck() {
        if (state instanceof Running running) {
            enter(new Running(running.due(), running.run(), true));
        } else if (!(state instanceof Outlasts)) {
            enter(new Late(((Late) state).slot(), true));
        }
    }

    void returned(JobsEvent.Returned work, @Nullable JobTerm term) {
        boolean lasts = spec.policy().runsLast();
        if (state instanceof Running running && !(lasts ? step.termIsOver() : work.isLate())) {
            enter(leader().returned(running, work));
        } else if (lasts) {
            enter(outlaster.returned(work));
        } else {
            leader().returnedLate(work);
            takeRole(term);
        }
    }

    /**
     * Closes the job: it begins no further run, and stops once no run is in progress.
     *
     * @param drainTimeout the time after which the current run is interrupted; null to let it take any time
     */
    void close(@Nullable Duration drainTimeout) {
        if (drainTimeout != null && !drains && activity().hasRun()) {
            drainAt = step.after(drainTimeout);
        } else if (!hasStarted()) {
            retire();
        }
        closing = true;
        drains |= drainTimeout != null;
    }

    @Nullable
    Moment drainAt() {
        return drainAt;
    }

    /**
     * Interrupts the work at the drain timeout. If the run is still being claimed or recorded, abandons that write
     * instead and returns true; the run then counts as cut off.
     */
    boolean drainOverdue() {
        if (step.isDue(drainAt)) {
            drainAt = null;
        }
        if (state instanceof Running
                || state instanceof Late
                || (state instanceof Outlasts && !(state instanceof RecordingLate))) {
            step.add(new JobsEffect.Interrupt(spec.name(), false));
        } else if (activity().hasRun()) {
            retire();
            return true;
        }
        return false;
    }

    void termReleased() {
        if (leader != null && !(state instanceof Late || state instanceof Outlasts)) {
            retire();
        }
    }

    void retire() {
        records.abandon();
        enter(new Retired());
    }

    boolean hasStarted() {
        return !(state instanceof Unready || state instanceof Delayed);
    }

    boolean isClosing() {
        return closing;
    }

    /** Caches the activity and the next wake-up, which each tick reads from all jobs. Called after every change. */
    void summarize() {
        activity = activityOfState();
        wakeAt = state instanceof Timed timed ? timed.wakeAt() : records.retryAt();
    }

    Activity activity() {
        return activity;
    }

    /**
     * Derives the activity from the state. A read or claim that is waiting for a retry counts as idle, so that it does
     * not delay a hand-over.
     */
    private Activity activityOfState() {
        boolean hasFailed = records.retryAt() != null;
        return switch (state) {
            case Follows follows when follows.overdue().requestsHandOver() -> Activity.REQUESTING_HAND_OVER;
            case Reads _, Claims _, RecordingLate _ when hasFailed -> Activity.IDLE;
            case Reads _ -> Activity.READING;
            case Running running when running.isStuck() -> Activity.STUCK;
            case Runs _ -> Activity.RUNNING;
            case Late late -> late.isStuck() ? Activity.LATE_AND_STUCK : Activity.LATE;
            case Outlasts _ -> Activity.OUTLASTING;
            case Unready _, Timed _, Follows _, Planning _, Held _, Retired _ -> Activity.IDLE;
        };
    }

    /** Whether the job may still have to finish a run that was due by this time. */
    boolean owes(Instant time) {
        return activity() == Activity.READING
                || (activity().runsInTerm() && !((Runs) state).due().isAfter(time));
    }

    JobHealth health() {
        return leader == null
                ? JobHealth.beforeTerm(spec, step.election, hasStarted())
                : new LeaderHealth(state, leader.isMine() ? records.job() : Optional.empty(), step.election)
                        .with(records.failedUntil());
    }
}

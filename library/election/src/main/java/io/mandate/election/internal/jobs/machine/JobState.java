package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.rules.Attempts.Obstacle;
import io.mandate.election.internal.jobs.rules.WorkReport;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.time.Moment;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The states of one scheduled job in the {@link JobsMachine}. In each state the job waits for one thing: an answer of
 * the store, a timer, the return of its work, or a change of leadership. {@code Transitions} lists the legal
 * transitions.
 */
sealed interface JobState {
    /** A state with a timer. */
    sealed interface Timed extends JobState {
        Moment wakeAt();
    }

    /** A state of a {@code Follower}. */
    sealed interface Follows extends JobState {
        Overdue overdue();
    }

    /** A state in which a leader reads or writes the records, and has no run. */
    sealed interface Reads extends JobState {}

    /** A state with a run of the present term. */
    sealed interface Runs extends JobState {
        /** When the run became due. */
        Instant due();

        JobRun run();
    }

    /** A state in which a leader claims a slot, so that the work has not begun. */
    sealed interface Claims extends Runs {}

    /** A state of an {@code Outlaster}: the term of a lasting run is over. */
    sealed interface Outlasts extends JobState {
        JobRun run();
    }

    /** What a follower has read about an overdue job. These values change only if a leader works on the job. */
    record Sight(Optional<JobRecord> job, Optional<SlotRecord> slot, long leader, boolean held) {}

    /** Since when a follower has seen the same {@link Sight} of an overdue job, and whether it requests a hand-over. */
    record Overdue(@Nullable Sight sight, Moment since, boolean requestsHandOver) {}

    record Unready() implements JobState {}

    record Delayed(Moment wakeAt) implements Timed {}

    record Following(Overdue overdue, Moment wakeAt) implements Follows, Timed {}

    record Polling(Overdue overdue, Optional<SlotRecord> before) implements Follows {}

    record Registering(Overdue overdue) implements Follows {}

    /**
     * The follower looks up the leader. If {@code due} is empty, no slot is overdue, and the job only waits for a
     * leader to adopt this candidate's schedule.
     */
    record FindingLeader(Overdue overdue, JobRecord job, Optional<Instant> due) implements Follows {}

    record FindingHolder(Overdue overdue, JobRecord job, Optional<Instant> due, long leader) implements Follows {}

    /** A term has begun, and this job lets the jobs that are due use the store first. */
    record Deferred(Moment wakeAt) implements Timed {}

    record Reading() implements Reads {}

    /**
     * The leader looks up the leader of another election, whose term owns the job. This happens if the job is spread on
     * some candidates and not on others.
     */
    record CheckingHolder() implements Reads {}

    record Yielding(String election, Moment wakeAt) implements Timed {}

    record Taking() implements Reads {}

    record Waiting(Instant until, Moment wakeAt, boolean paused) implements Timed {}

    record Refreshing() implements Reads {}

    /** The job's trigger is asked for the next slot. */
    record Planning(long attempt) implements JobState {}

    record Noting(JobRecord changed, JobRecord before, Instant decidedAt) implements Reads {}

    /** A run is due, but the candidate hands over, or the job is being closed. */
    record Held(Instant due) implements JobState {}

    record Beginning(Instant due, JobRun run) implements Claims {}

    record Claiming(Instant due, JobRun run) implements Claims {}

    record Running(Instant due, JobRun run, boolean isStuck) implements Runs {}

    /**
     * The run's end is being written. {@code jitter} scales the pause before the slot's next attempt; it is drawn once,
     * so that all tries of the write use the same value.
     */
    record RecordingEnd(Instant due, JobRun run, boolean isExtra, WorkReport report, Obstacle obstacle, double jitter)
            implements Runs {}

    record RecordingSlot(Instant due, JobRun run) implements Runs {}

    /** A cut-off run is being recorded. The slot record keeps its claim without an end, as after a crash. */
    record RecordingCutOff(Instant due, JobRun run, boolean hasBegun, boolean continues, WorkReport report, Instant end)
            implements Runs {}

    /** The term is over, and the work has not returned. */
    record Late(Instant slot, boolean isStuck) implements JobState {}

    record Outlasting(JobRun run, Moment wakeAt) implements Outlasts, Timed {}

    /** The candidate reads whether another one has taken the job. */
    record Watching(JobRun run) implements Outlasts {}

    /** A later term of the candidate takes the job, with the run in progress. */
    record Inheriting(JobRun run) implements Outlasts {}

    /** The run has ended, or will never begin. That is written without a term. */
    record RecordingLate(JobRun run, boolean hasBegun) implements Outlasts {}

    /** The job sends no more requests in this term. */
    record Retired() implements JobState {}
}

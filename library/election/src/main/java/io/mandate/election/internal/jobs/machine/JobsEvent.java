package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.rules.WorkReport;
import io.mandate.election.store.Entry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An input of the {@link JobsMachine}: a change of leadership, a call of the application, an answer of the store, the
 * end of a run, or a timer. An answer carries the attempt number of its request, so that answers to abandoned requests
 * are ignored.
 */
public sealed interface JobsEvent {
    /** The candidate leads. */
    record TermBegan(JobTerm term) implements JobsEvent {}

    /** A candidate that requests a hand-over, or has a larger weight, has come or gone. */
    record Outranked(boolean outranked) implements JobsEvent {}

    /** The candidate resigns, and waits for its work. */
    record AskedToFinish() implements JobsEvent {}

    /** The work has not returned within the drain timeout. */
    record DrainOverdue() implements JobsEvent {}

    /** The candidate leads no more. */
    record TermEnded() implements JobsEvent {}

    /** The work that was given to {@code Election.runInEveryTerm} has begun or returned. */
    record TermWorkChanged(boolean running) implements JobsEvent {}

    /** The application has started a job. */
    record Opened(JobSpec spec, boolean isReady) implements JobsEvent {}

    /** The job's {@code notBefore} stage has completed, so its initial delay begins. */
    record Ready(String job) implements JobsEvent {}

    /**
     * The application closes a job.
     *
     * @param drains whether a run is interrupted after the drain timeout
     */
    record Closing(String job, boolean drains) implements JobsEvent {}

    /** An operator may have changed the job's record. */
    record Changed(String job) implements JobsEvent {}

    /** The store has answered a read or a write with the key's current entry, if it has one. */
    record Answered(String job, long attempt, Optional<Entry> entry) implements JobsEvent {}

    /** The store has answered a {@code FindLeader} with the token of the election's leader; 0 if there is none. */
    record LeaderFound(String job, long attempt, long token) implements JobsEvent {}

    /** A request has failed, and may have taken effect. */
    record Failed(String job, long attempt, Throwable cause) implements JobsEvent {}

    /** The write of the key that lists the job has failed, so that key may not exist. */
    record ListingFailed(String job) implements JobsEvent {}

    /** The job's trigger has named the next slot. The plan is empty if the trigger has failed. */
    record Planned(String job, long attempt, Optional<JobStep.Note> plan) implements JobsEvent {}

    /** The work ignores its interruption. */
    record Stuck(String job) implements JobsEvent {}

    /**
     * The work has returned. {@code continues} is true if it has made way for a hand-over, so that its slot goes on.
     * {@code isLate} is true if its term had already ended, and {@code refusal} is a guard's latest refusal of a write
     * in that term.
     */
    record Returned(
            String job,
            JobRun run,
            @Nullable Throwable thrown,
            boolean hasBegun,
            boolean continues,
            WorkReport report,
            boolean isLate,
            Optional<Refusal> refusal)
            implements JobsEvent {}

    /** Time has passed. */
    record Tick() implements JobsEvent {}
}

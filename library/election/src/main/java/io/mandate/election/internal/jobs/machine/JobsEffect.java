package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** What the driver of a {@link JobsMachine} has to do, in the given order. */
public sealed interface JobsEffect {
    /** Read a record. */
    record Read(String job, long attempt, String key) implements JobsEffect {}

    /** Write a record by compare-and-set. */
    record Write(String job, long attempt, String key, long version, String value) implements JobsEffect {}

    /** Read the token of an election's first candidate. */
    record FindLeader(String job, long attempt, String election) implements JobsEffect {}

    /** Try once to write the job's record, and report its skipped slots on success. Nothing waits for the answer. */
    record Offer(String job, long version, String value, JobStep.Note note) implements JobsEffect {}

    /** Create the key by which operators find the job. */
    record WriteListing(String job) implements JobsEffect {}

    /** Write the job's listing again, so that the other candidates read its record. */
    record TouchListing(String job) implements JobsEffect {}

    /** Read the listings of all jobs, and send {@link JobsEvent.Changed} for each that has changed. */
    record ReadListings() implements JobsEffect {}

    /**
     * Run the job's work in the current term. If {@code overrunAfter} is present and the work takes longer, report that
     * it keeps the next slot from running.
     */
    record StartWork(String job, JobRun run, boolean isExtra, Optional<Duration> overrunAfter) implements JobsEffect {}

    /**
     * Interrupt the work: because its term is over if {@code isLate}, and otherwise because the drain timeout has
     * passed. The end of its term only withdraws a lasting run whose work has not begun.
     */
    record Interrupt(String job, boolean isLate) implements JobsEffect {}

    /** Interrupt a lasting run, because the candidate with this token has begun another run of the job. */
    record Replaced(String job, long token) implements JobsEffect {}

    /** Ask the job's trigger for the next slot. */
    record Plan(String job, long attempt, JobRecord record, long formerToken) implements JobsEffect {}

    /** Tell the log and the monitors. */
    record Report(String job, Consumer<JobLog> line) implements JobsEffect {}

    /** Publish the job's health to other threads. */
    record Show(String job, JobHealth health) implements JobsEffect {}

    /** Complete the close of the job, which has no run in progress. */
    record Stop(String job) implements JobsEffect {}

    /** Campaign in the election, because a job has started and needs a term. */
    record Campaign() implements JobsEffect {}

    /** Make or withdraw a hand-over request to the leader. */
    record RequestHandOver(boolean asks) implements JobsEffect {}

    /** A job's record shows a later term, so end the present one. */
    record EndTerm(Optional<Refusal> refusal) implements JobsEffect {}

    /** Give up the term for another candidate. */
    record Resign() implements JobsEffect {}

    /** Release the term, because no work is left that it has to wait for. */
    record Release() implements JobsEffect {}

    /** Throw a job's unexpected exception to the loop's supervisor. The job is inactive until the term changes. */
    record Rethrow(Throwable defect) implements JobsEffect {}

    /** The record of a partition is gone, so its count must be admitted again before it runs. */
    record Forgotten(String job) implements JobsEffect {}

    /** Send a tick at this time, instead of the tick that was planned before. */
    record WakeAt(Moment when) implements JobsEffect {}
}

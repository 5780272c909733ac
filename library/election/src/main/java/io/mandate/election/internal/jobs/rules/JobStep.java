package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.Unfinished;
import java.time.Instant;
import java.util.Optional;

/**
 * The decision of {@link JobRules} on what a job's leader does next: wait, update the job's record (for example with
 * skipped slots), or begin a run.
 */
public sealed interface JobStep {
    /** Nothing is due before this time, unless an operator changes the job. */
    record Rest(Instant until) implements JobStep {}

    /**
     * Report what will not run, and then store the progress.
     *
     * @param changed the job afterwards
     * @param cutOff a run that was still in progress when its term ended
     * @param givenUp a slot that has begun, and has no further attempt
     */
    record Note(
            JobRecord changed,
            Optional<JobRun> cutOff,
            Optional<SkippedSlots> skipped,
            Optional<Unfinished.GivenUp> givenUp)
            implements JobStep {
        /** Returns a change that needs no report. */
        public static Note of(JobRecord changed) {
            return new Note(changed, Optional.empty(), Optional.empty(), Optional.empty());
        }
    }

    /** Claim a slot, and run the work. */
    record Begin(Instant slot, int attempt, boolean requested) implements JobStep {}
}

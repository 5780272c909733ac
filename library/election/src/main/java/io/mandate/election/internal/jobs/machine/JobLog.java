package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Unfinished;
import io.mandate.election.internal.time.Moment;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The events of a scheduled job that are logged or passed to monitors. The {@link JobsMachine} does no I/O, so it emits
 * calls of this interface as effects, and its driver supplies the implementation.
 */
public interface JobLog {
    /** Logs the first failure of an outage. */
    void storeFailed(Throwable cause);

    void storeAnswered();

    void recordDeleted(String key);

    void recordRolledBack(Instant ran, Optional<SlotRecord> stored);

    /** Reports the job's record after it was read or written. */
    void found(JobRecord record);

    /**
     * Logs once that a stored slot is ahead of this machine's clock.
     *
     * @param believed true if the job waits for the stored slot; false if it follows this machine's clock instead
     */
    void ahead(Instant stored, Instant now, boolean believed);

    void superseded(long token, long by);

    void scheduleChanged(String from, String to, Instant since);

    void requestsHandOver(Instant due, Moment now);

    void skipped(SkippedSlots slots);

    /** The work has returned within its term. */
    void returned(JobRun run, @Nullable Throwable thrown);

    /** The work has returned after its term, or because it was interrupted for a hand-over. */
    void returnedUncounted(JobRun run, String cause);

    /** The run has made way for a hand-over, and its slot goes on. */
    void handedOver(JobRun run);

    /** A guard has refused a write of this candidate's last run, which has ended the run's term. */
    void refused(String why);

    /** The job's record has a run that an earlier term began, and whose end was never recorded. */
    void cutOff(JobRun run);

    /** A slot has not succeeded, and has no further attempt. */
    void givenUp(Unfinished.GivenUp slot);

    /** Reports the cut-off run of this step, and the slots that it skips or gives up. */
    default void noted(JobStep.Note note) {
        note.cutOff().ifPresent(this::cutOff);
        note.skipped().ifPresent(this::skipped);
        note.givenUp().ifPresent(this::givenUp);
    }
}

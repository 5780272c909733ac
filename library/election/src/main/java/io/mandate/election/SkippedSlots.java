package io.mandate.election;

import java.time.Instant;

/**
 * A range of consecutive slots of a job that will not run.
 *
 * @param first the earliest skipped slot
 * @param last the latest skipped slot
 * @param count the number of skipped slots; a number above 10,000 is estimated from the mean interval of the first
 *     slots
 * @param reason why the slots do not run
 * @apiNote For applications with jobs.
 */
public record SkippedSlots(Instant first, Instant last, long count, Reason reason) {
    /** The reason why slots do not run. */
    public enum Reason {
        /** No candidate could run the slots in time, and the job's {@link MissedRuns} policy skips them. */
        MISSED,
        /** The slots passed while an earlier run of the job was in progress. */
        OVERRUN,
        /** The job was {@linkplain Jobs#pause paused}. */
        PAUSED,
        /** The run of this slot was aborted, and is not repeated. */
        CUT_OFF
    }
}

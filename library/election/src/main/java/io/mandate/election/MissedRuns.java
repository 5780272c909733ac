package io.mandate.election;

import io.mandate.election.internal.jobs.rules.Slots;

/**
 * The policy for slots that passed while no candidate ran the job, and for slots whose run was aborted before it
 * returned. Every slot that does not run is logged and counted.
 *
 * @apiNote For applications with jobs.
 */
public enum MissedRuns {
    /**
     * Runs the missed slots one after the other, oldest first, and repeats a run that was aborted: 5 times at once, and
     * up to 4 more times before the next slot is due. An orderly hand-over does not count. At most the latest
     * {@value Slots#CATCH_UP_MAX} slots run.
     */
    CATCH_UP,
    /**
     * Skips the missed slots, except slots within the {@linkplain ScheduleBuilder#lateTolerance late tolerance}. A run
     * that was aborted is not repeated, and slots that pass during a run longer than the period are skipped. This is
     * the default.
     */
    SKIP,
    /**
     * Runs only the latest missed slot, however late it is, and skips the earlier slots. A run that was aborted is
     * repeated, unless a later slot is due.
     */
    LATEST
}

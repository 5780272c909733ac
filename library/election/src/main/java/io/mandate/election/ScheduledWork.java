package io.mandate.election;

import java.time.Instant;

/**
 * Work that runs by a schedule on the leader.
 *
 * @apiNote For applications with jobs.
 */
@FunctionalInterface
public interface ScheduledWork {
    /**
     * Does the work of one slot, under the rules of {@link RunWork#run}. If the work needs an operation id, implement
     * {@link RunWork} instead. The slot alone is not a safe id, because other jobs can have the same slot.
     *
     * @param term the term in which the work runs; pass it to guards
     * @param slot when this run was due, or when it was {@linkplain Jobs#runNow requested}
     * @throws Exception if the run fails. The exception is logged and handled by the {@link FailedRuns} policy; it ends
     *     neither the term nor the schedule
     */
    void run(Term term, Instant slot) throws Exception;
}

package io.mandate.election;

import java.time.Instant;

/** Work that runs by a schedule on the leader. */
@FunctionalInterface
public interface ScheduledWork {
    /**
     * Does the work of one slot, as {@link RunWork#run} does. For an operation id, use that form: the slot alone would
     * also be the id of every other job with that slot.
     *
     * @param slot when this run was due, or was {@linkplain Jobs#runNow requested}
     * @throws Exception logged, and handled by the policy for failed runs; ends neither the term nor the schedule
     */
    void run(Term term, Instant slot) throws Exception;
}

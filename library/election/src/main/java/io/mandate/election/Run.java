package io.mandate.election;

import java.time.Instant;

/**
 * One run of a job, as its work sees it.
 *
 * @param term the term in which it runs, for guards
 * @param job the {@linkplain ScheduleBuilder#name name} of the job
 * @param slot when the run was due, or when it was requested
 * @param attempt 1 for the first run of this slot
 * @param requested whether {@link Jobs#runNow} caused it
 */
public record Run(Term term, String job, Instant slot, int attempt, boolean requested) {
    /**
     * Returns the id of this run for a guard's {@code once}, such as {@code job/bill/2026-03-01T03:00:00Z}. All
     * attempts of a slot have the same id, on every instance and after a move, and no other job or slot has it. If the
     * work calls {@code once} on one resource several times, append something of your own to each id.
     */
    public String operationId() {
        return "job/" + job + "/" + slot + (requested ? "/requested" : "");
    }
}

package io.mandate.election;

import java.time.Instant;

/**
 * The description of one run of a job, which is passed to the {@link RunWork}.
 *
 * @param term the term in which the work runs; pass it to guards
 * @param job the {@linkplain ScheduleBuilder#name name} of the job
 * @param slot when the run was due, or when it was requested
 * @param attempt the number of the attempt, which is 1 for the first run of a slot
 * @param requested whether {@link Jobs#runNow} caused the run
 * @apiNote For applications with jobs.
 */
public record Run(Term term, String job, Instant slot, int attempt, boolean requested) {
    /**
     * Returns the id of this run for a guard's {@code once}, such as {@code job/bill/2026-03-01T03:00:00Z}. All
     * attempts of a slot have the same id, on every instance and after a move, and no other job or slot has this id. If
     * the work calls {@code once} several times on one resource, append a different suffix to the id for each call.
     */
    public String operationId() {
        return "job/" + job + "/" + slot + (requested ? "/requested" : "");
    }
}

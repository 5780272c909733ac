package io.mandate.election;

/**
 * The policy for a slot whose run failed while its term continued. Every failure is logged, and no failure ends a
 * schedule.
 *
 * @apiNote For applications with jobs.
 */
public enum FailedRuns {
    /** Does not retry the failed run: the schedule continues with the next slot. This is the default. */
    NEXT_SLOT,
    /**
     * Retries the work for the same slot. The pause starts at one second and doubles, up to a minute or a 24th of the
     * time until the next slot, whichever is longer. The retries stop when the next slot is due, which for a fixed
     * delay is one delay after the first failure, or when {@link ScheduleBuilder#attemptsMax} is reached. With
     * {@link MissedRuns#CATCH_UP} the last attempt begins at that time, and otherwise shortly before. Use this policy
     * for work that is safe to repeat, such as a guarded write with {@link Run#operationId}.
     */
    RETRY
}

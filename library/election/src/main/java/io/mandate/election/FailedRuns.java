package io.mandate.election;

/**
 * The policy for a slot whose run failed while its term continued. Every failure is logged, and no failure ends a
 * schedule.
 */
public enum FailedRuns {
    /** Does not retry the failed run: the schedule continues with the next slot. This is the default. */
    NEXT_SLOT,
    /**
     * Retries the work for the same slot, with a backoff that starts at one second and doubles, so that a day has about
     * 20 attempts. The retries stop when the next slot is due, which for a fixed delay is one delay after the first
     * failure, or when {@link ScheduleBuilder#attemptsMax} is reached. Use this policy for work that is safe to repeat,
     * such as a guarded write with {@link Run#operationId}.
     */
    RETRY
}

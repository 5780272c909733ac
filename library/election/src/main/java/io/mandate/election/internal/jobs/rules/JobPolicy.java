package io.mandate.election.internal.jobs.rules;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings that decide which slots of a job run, validated.
 *
 * @param clockTolerance how far the clocks of two leaders may differ
 * @param lateTolerance how late a slot may begin with {@link MissedRuns#SKIP}
 * @param attemptsMax the most attempts of one slot, including the first
 * @param startsAtOnce whether the very first run of a fixed delay is due at once, and not after one delay
 * @param messagesKept how long the job's record keeps the message of an exception
 * @param trigger names the slots in place of the schedule, for a job of a framework's scheduler
 */
public record JobPolicy(
        Schedule schedule,
        MissedRuns missedRuns,
        FailedRuns failedRuns,
        Duration clockTolerance,
        Duration lateTolerance,
        int attemptsMax,
        boolean startsAtOnce,
        Duration messagesKept,
        Optional<JobTrigger> trigger,
        JobForm form) {
    private static final Duration TOLERANCE_MAX = Duration.ofDays(1);

    /**
     * The smallest accepted late tolerance. A timer and a write to the store make every run late by some milliseconds.
     */
    private static final Duration LATE_TOLERANCE_MIN = Duration.ofMillis(100);

    public JobPolicy {
        if (clockTolerance.isNegative() || clockTolerance.compareTo(TOLERANCE_MAX) > 0) {
            throw new IllegalArgumentException("a clock tolerance of " + clockTolerance + " is not between 0 and "
                    + TOLERANCE_MAX + ": say by how much the clocks of two candidates may differ");
        }
        if (lateTolerance.compareTo(LATE_TOLERANCE_MIN) < 0 || lateTolerance.compareTo(TOLERANCE_MAX) > 0) {
            throw new IllegalArgumentException("a late tolerance of " + lateTolerance + " is not between "
                    + LATE_TOLERANCE_MIN + " and " + TOLERANCE_MAX + ": for later runs, choose MissedRuns.LATEST");
        }
        if (messagesKept.isNegative() || messagesKept.compareTo(Schedule.PERIOD_MAX) > 0) {
            throw new IllegalArgumentException("the messages of failures cannot be kept for " + messagesKept
                    + ": choose a time from zero, which keeps only an exception's class, to " + Schedule.PERIOD_MAX);
        }
        if (attemptsMax < 1) {
            throw new IllegalArgumentException(
                    "a bound of " + attemptsMax + " attempts is below 1: the first run of a slot counts too");
        }
    }

    /** Whether a run goes on after its term, until another candidate begins a run. */
    public boolean runsLast() {
        return trigger.isPresent();
    }
}

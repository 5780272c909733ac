package io.mandate.election;

import io.mandate.election.internal.cron.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/** The times at which work runs, its slots. Immutable. */
public sealed interface Schedule permits Schedule.FixedRate, Schedule.FixedDelay, ComputedSchedule {
    /** Shorter periods are a loop, not a schedule: each run costs four writes to the store. */
    Duration PERIOD_MIN = Duration.ofMillis(100);

    /** Ten years. */
    Duration PERIOD_MAX = Duration.ofDays(3_653);

    /**
     * The next slot.
     *
     * @param lastSlot the slot that ran last
     * @param lastFinished when that run returned
     */
    Instant next(Instant lastSlot, Instant lastFinished);

    /** At a fixed period, counted from 1970, so that all candidates have the same slots. */
    static Schedule fixedRate(Duration period) {
        return new FixedRate(period);
    }

    /**
     * At a fixed delay after the last run returned, on whichever candidate; the first time, after the job was first
     * started. A run that is overdue begins at once, whatever the policy for missed runs.
     */
    static Schedule fixedDelay(Duration delay) {
        return new FixedDelay(delay);
    }

    /**
     * At the times of a cron expression. It has five fields (minute, hour, day of month, month, day of week), or six
     * with the second in front, or is one of {@code @yearly}, {@code @annually}, {@code @monthly}, {@code @weekly},
     * {@code @daily}, {@code @midnight} and {@code @hourly}.
     *
     * <p>A field is {@code *}, a number, a name of three letters (months, days of the week), a range {@code a-b}, a
     * list {@code a,b}, or one of these with a step ({@code *}{@code /15}). Sunday is 0 or 7. The day fields also take
     * {@code ?}, {@code L}, {@code L-3}, {@code LW}, {@code 15W}, {@code FRIL} and {@code FRI#2}. If both are
     * restricted, a day must match one of them with five fields, as in crontab, and both with six, as in Spring.
     *
     * <p>When the zone's clocks change, a job at a time of day runs once: at the change if its time is skipped, and the
     * first time if it is repeated. A job at an interval neither pauses nor makes up for the skipped hour. An
     * expression is an interval if it names every hour, or several minutes by {@code *} or a step.
     *
     * @param zone the time zone of the expression
     * @throws IllegalArgumentException naming the field and its bounds
     */
    static Schedule cron(String expression, ZoneId zone) {
        Cron cron = Cron.parse(expression, zone);
        return new ComputedSchedule(cron, cron.toString());
    }

    private static void requirePeriod(Duration period) {
        if (period.compareTo(PERIOD_MIN) < 0 || period.compareTo(PERIOD_MAX) > 0) {
            throw new IllegalArgumentException("a period of " + period + " is not between " + PERIOD_MIN + " and "
                    + PERIOD_MAX + ": choose another one");
        }
    }

    /** See {@link #fixedRate}. */
    record FixedRate(Duration period) implements Schedule {
        public FixedRate {
            requirePeriod(period);
        }

        @Override
        public Instant next(Instant lastSlot, Instant lastFinished) {
            long periodMillis = period.toMillis();
            return Instant.ofEpochMilli((Math.floorDiv(lastSlot.toEpochMilli(), periodMillis) + 1) * periodMillis);
        }
    }

    /** See {@link #fixedDelay}. */
    record FixedDelay(Duration delay) implements Schedule {
        public FixedDelay {
            requirePeriod(delay);
        }

        @Override
        public Instant next(Instant lastSlot, Instant lastFinished) {
            return lastFinished.plus(delay);
        }
    }
}

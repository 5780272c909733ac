package io.mandate.election;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/** The times at which work runs, its slots. Immutable. */
public sealed interface Schedule permits Schedule.FixedRate, Schedule.FixedDelay, Cron, ComputedSchedule {
    /** Shorter periods are a loop, not a schedule: each run costs two writes to the store. */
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

    /** At a fixed delay after the last run returned. */
    static Schedule fixedDelay(Duration delay) {
        return new FixedDelay(delay);
    }

    /**
     * At the times of a crontab expression with five fields: minute, hour, day of month, month, day of week. A field is
     * {@code *}, a number, a name of three letters (months, days of the week), a range {@code a-b}, a list {@code a,b},
     * or one of these with a step ({@code *}{@code /15}). Sunday is 0 or 7. If both day fields are restricted, a day
     * needs to match only one (POSIX crontab).
     *
     * @param zone the time zone of the expression. When its clocks go forward, a skipped time has no slot on that day;
     *     when they go back, a repeated time has one slot
     * @throws IllegalArgumentException naming the field and its bounds
     */
    static Schedule cron(String expression, ZoneId zone) {
        return Cron.parse(expression, zone);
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

package io.mandate.election;

import io.mandate.election.internal.time.cron.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/**
 * The times at which a job is due, which are called its slots. Schedules are immutable.
 *
 * @apiNote For applications with jobs.
 */
public sealed interface Schedule permits Schedule.FixedRate, Schedule.FixedDelay, ComputedSchedule {
    /** The shortest period or delay: 100 ms. The bound exists because each run costs four writes to the store. */
    Duration PERIOD_MIN = Duration.ofMillis(100);

    /** The longest period or delay: ten years. */
    Duration PERIOD_MAX = Duration.ofDays(3_653);

    /**
     * Returns the slot that follows the given slot.
     *
     * @param lastSlot the slot that ran last
     * @param lastFinished when the run of that slot returned
     */
    Instant next(Instant lastSlot, Instant lastFinished);

    /**
     * Returns a schedule with a fixed period. The slots are the multiples of the period since 1970, so all candidates
     * have the same slots.
     *
     * @throws IllegalArgumentException if the period is not between {@link #PERIOD_MIN} and {@link #PERIOD_MAX}
     */
    static Schedule fixedRate(Duration period) {
        return new FixedRate(period);
    }

    /**
     * Returns a schedule in which each run is due a fixed delay after the previous run returned, on whichever
     * candidate. The first run is due one delay after the job was first started, unless the job has an
     * {@linkplain ScheduleBuilder#initialDelay initial delay}. An overdue run begins at once, regardless of the policy
     * for missed runs.
     *
     * @throws IllegalArgumentException if the delay is not between {@link #PERIOD_MIN} and {@link #PERIOD_MAX}
     */
    static Schedule fixedDelay(Duration delay) {
        return new FixedDelay(delay);
    }

    /**
     * Returns a schedule with the times of a cron expression. The expression has five fields (minute, hour, day of
     * month, month, day of week), or six with the second in front, or is one of {@code @yearly}, {@code @annually},
     * {@code @monthly}, {@code @weekly}, {@code @daily}, {@code @midnight} and {@code @hourly}.
     *
     * <p>A field is {@code *}, a number, a name of three letters (months, days of the week), a range {@code a-b}, a
     * list {@code a,b}, or one of these with a step ({@code *}{@code /15}). Sunday is 0 or 7. The day fields also take
     * {@code ?}, {@code L}, {@code L-3}, {@code LW}, {@code 15W}, {@code FRIL} and {@code FRI#2}. If both day fields
     * are restricted, a day must match either field in an expression with five fields, as in crontab, and both fields
     * in an expression with six, as in Spring.
     *
     * <p>When the zone's clocks change, a job at a time of day runs once: at the moment of the change if the clocks
     * skip its time, and at the first occurrence if the clocks repeat its time. A job at an interval neither pauses nor
     * makes up for the skipped hour. An expression is an interval if it names every hour, or several minutes by
     * {@code *} or a step.
     *
     * @param zone the time zone of the expression
     * @throws IllegalArgumentException if the expression is invalid; the message names the field and its bounds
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

    /** A schedule with a fixed period, as {@link #fixedRate} returns it. */
    record FixedRate(Duration period) implements Schedule {
        /** Creates the schedule, and checks the period as {@link Schedule#fixedRate} describes. */
        public FixedRate {
            requirePeriod(period);
        }

        @Override
        public Instant next(Instant lastSlot, Instant lastFinished) {
            long periodMillis = period.toMillis();
            return Instant.ofEpochMilli((Math.floorDiv(lastSlot.toEpochMilli(), periodMillis) + 1) * periodMillis);
        }
    }

    /** A schedule with a fixed delay between runs, as {@link #fixedDelay} returns it. */
    record FixedDelay(Duration delay) implements Schedule {
        /** Creates the schedule, and checks the delay as {@link Schedule#fixedDelay} describes. */
        public FixedDelay {
            requirePeriod(delay);
        }

        @Override
        public Instant next(Instant lastSlot, Instant lastFinished) {
            return lastFinished.plus(delay);
        }
    }
}

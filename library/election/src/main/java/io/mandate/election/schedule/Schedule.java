package io.mandate.election.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link io.mandate.election.Schedule}, which has the same methods
 */
@Deprecated
public sealed interface Schedule permits Schedule.FixedRate, Schedule.FixedDelay, Cron {
    /** Replaced by {@link io.mandate.election.Schedule#PERIOD_MIN}. */
    Duration PERIOD_MIN = io.mandate.election.Schedule.PERIOD_MIN;

    /** Returns the same schedule in the type that {@link io.mandate.election.Election#schedule} accepts. */
    io.mandate.election.Schedule current();

    /** Replaced by {@link io.mandate.election.Schedule#next}. */
    default Instant next(Instant lastSlot, Instant lastFinished) {
        return current().next(lastSlot, lastFinished);
    }

    /** Replaced by {@link io.mandate.election.Schedule#fixedRate}. */
    static Schedule fixedRate(Duration period) {
        return new FixedRate(period);
    }

    /** Replaced by {@link io.mandate.election.Schedule#fixedDelay}. */
    static Schedule fixedDelay(Duration delay) {
        return new FixedDelay(delay);
    }

    /** Replaced by {@link io.mandate.election.Schedule#cron}. */
    static Schedule cron(String expression, ZoneId zone) {
        return new Cron(io.mandate.election.Schedule.cron(expression, zone));
    }

    /** Replaced by {@link io.mandate.election.Schedule.FixedRate}. */
    record FixedRate(Duration period) implements Schedule {
        /** Creates the schedule, and checks the bounds of the period. */
        public FixedRate {
            var unused = io.mandate.election.Schedule.fixedRate(period); // Checks the bounds.
        }

        @Override
        public io.mandate.election.Schedule current() {
            return io.mandate.election.Schedule.fixedRate(period);
        }
    }

    /** Replaced by {@link io.mandate.election.Schedule.FixedDelay}. */
    record FixedDelay(Duration delay) implements Schedule {
        /** Creates the schedule, and checks the bounds of the delay. */
        public FixedDelay {
            var unused = io.mandate.election.Schedule.fixedDelay(delay); // Checks the bounds.
        }

        @Override
        public io.mandate.election.Schedule current() {
            return io.mandate.election.Schedule.fixedDelay(delay);
        }
    }
}

package io.mandate.election.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/** @deprecated use {@link io.mandate.election.Schedule}, which has the same methods */
@Deprecated
public sealed interface Schedule permits Schedule.FixedRate, Schedule.FixedDelay, Cron {
    Duration PERIOD_MIN = io.mandate.election.Schedule.PERIOD_MIN;

    /** The same schedule, as {@link io.mandate.election.Election#schedule} takes it. */
    io.mandate.election.Schedule current();

    default Instant next(Instant lastSlot, Instant lastFinished) {
        return current().next(lastSlot, lastFinished);
    }

    static Schedule fixedRate(Duration period) {
        return new FixedRate(period);
    }

    static Schedule fixedDelay(Duration delay) {
        return new FixedDelay(delay);
    }

    static Schedule cron(String expression, ZoneId zone) {
        return new Cron(io.mandate.election.Schedule.cron(expression, zone));
    }

    /** See {@link io.mandate.election.Schedule#fixedRate}. */
    record FixedRate(Duration period) implements Schedule {
        public FixedRate {
            var unused = io.mandate.election.Schedule.fixedRate(period); // Checks the bounds.
        }

        @Override
        public io.mandate.election.Schedule current() {
            return io.mandate.election.Schedule.fixedRate(period);
        }
    }

    /** See {@link io.mandate.election.Schedule#fixedDelay}. */
    record FixedDelay(Duration delay) implements Schedule {
        public FixedDelay {
            var unused = io.mandate.election.Schedule.fixedDelay(delay); // Checks the bounds.
        }

        @Override
        public io.mandate.election.Schedule current() {
            return io.mandate.election.Schedule.fixedDelay(delay);
        }
    }
}

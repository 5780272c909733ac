package io.mandate.verify.simulation.schedule;

import io.mandate.election.Schedule;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** A framework's trigger in virtual time, for one process. */
final class SimulatedTrigger implements JobTrigger {
    static final Duration PERIOD = Duration.ofSeconds(10);

    enum Kind {
        CRON,
        RATE,
        DELAY,
        ONCE
    }

    private final Kind kind;
    private final Supplier<Instant> clock;
    boolean hasRun;

    SimulatedTrigger(Kind kind, Supplier<Instant> clock) {
        this.kind = kind;
        this.clock = clock;
    }

    /** Fixed times have the text of the schedule with the same slots, as Spring's cron has. */
    @Override
    public String description() {
        return kind == Kind.CRON ? "every " + PERIOD : kind.name();
    }

    @Override
    public boolean hasFixedTimes() {
        return kind == Kind.CRON;
    }

    @Override
    public boolean restarts() {
        return true;
    }

    @Override
    public Optional<Instant> first() {
        return Optional.of(clock.get()).filter(now -> kind != Kind.ONCE || !hasRun);
    }

    @Override
    public Optional<Instant> after(Instant slot, Instant began, Instant ended) {
        return switch (kind) {
            case CRON -> Optional.of(Schedule.fixedRate(PERIOD).next(ended.isAfter(slot) ? ended : slot, ended));
            case RATE -> Optional.of(slot.plus(PERIOD));
            case DELAY -> Optional.of(ended.plus(PERIOD));
            case ONCE -> first();
        };
    }
}

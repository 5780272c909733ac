package io.mandate.election;

import java.time.Instant;
import java.util.function.UnaryOperator;

/**
 * Slots that the expression of a framework computes: see {@link io.mandate.election.internal.runtime.ScheduleAccess}.
 */
record ComputedSchedule(UnaryOperator<Instant> slotAfter) implements Schedule {
    @Override
    public Instant next(Instant lastSlot, Instant lastFinished) {
        return slotAfter.apply(lastSlot);
    }
}

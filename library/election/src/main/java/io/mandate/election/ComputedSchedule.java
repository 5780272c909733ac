package io.mandate.election;

import java.time.Instant;
import java.util.function.UnaryOperator;

/**
 * A schedule whose next due time (slot) is computed from the previous one by a function: either a cron expression or
 * {@linkplain io.mandate.election.spi.Frameworks#schedule a framework's trigger}.
 */
record ComputedSchedule(UnaryOperator<Instant> slotAfter, String description) implements Schedule {
    @Override
    public Instant next(Instant lastSlot, Instant lastFinished) {
        Instant next = slotAfter.apply(lastSlot);
        if (!next.isAfter(lastSlot)) {
            // The search for missed slots would never end.
            throw new IllegalStateException("a schedule has computed " + next + " as the slot after " + lastSlot
                    + ": its function must return a later time");
        }
        return next;
    }

    @Override
    public String toString() {
        return description;
    }
}

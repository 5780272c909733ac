package io.mandate.election.internal.jobs.rules;

import io.mandate.election.SkippedSlots;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the range and the number of a job's skipped slots (due times) in a period. Beyond 10,000 slots it bisects and
 * estimates instead of enumerating, so that a long outage or a wrong clock cannot stall it. Pure and immutable.
 */
public final class Slots {
    /** The most missed runs that are caught up. If more were missed, only the latest runs are caught up. */
    public static final int CATCH_UP_MAX = 1_000;

    /**
     * The most slots that are counted one by one. The limit is needed because a clock that once showed 1970 leaves more
     * than a billion missed slots.
     */
    private static final int COUNTED_MAX = 10_000;

    private final Timetable timetable;

    Slots(Timetable timetable) {
        this.timetable = timetable;
    }

    /**
     * Returns the slots in a span of time, except for the latest {@code kept} slots; empty if that leaves none.
     *
     * @param after the start of the span, exclusive
     * @param through the end of the span, inclusive
     * @param kept how many of the latest slots are left out, up to {@value #CATCH_UP_MAX}
     */
    Optional<SkippedSlots> between(Instant after, Instant through, int kept, SkippedSlots.Reason reason) {
        List<Instant> slots = first(COUNTED_MAX + kept + 1, after, through);
        int count = slots.size() - kept;
        if (count <= 0) {
            return Optional.empty();
        }
        Instant first = slots.get(0);
        Instant counted = slots.get(count - 1);
        if (count <= COUNTED_MAX) {
            return Optional.of(new SkippedSlots(first, counted, count, reason));
        }
        Instant last = lastBut(kept, slots.get(count - 2), through);
        double meanMillis = (double) Duration.between(first, counted).toMillis() / (count - 1);
        long further = Math.round(Duration.between(counted, last).toMillis() / Math.max(1, meanMillis));
        return Optional.of(new SkippedSlots(first, last, count + further, reason));
    }

    private List<Instant> first(int most, Instant after, Instant through) {
        List<Instant> slots = new ArrayList<>();
        Instant slot = after;
        while (slots.size() < most) {
            slot = timetable.slotAfter(slot);
            if (slot.isAfter(through)) {
                break;
            }
            slots.add(slot);
        }
        return slots;
    }

    /**
     * Finds by bisection the slot that is followed by {@code kept} slots up to {@code through}. More than {@code kept}
     * slots must follow {@code after}.
     */
    private Instant lastBut(int kept, Instant after, Instant through) {
        Instant early = after;
        Instant late = through;
        while (Duration.between(early, late).toMillis() > 1) {
            Instant middle = early.plus(Duration.between(early, late).dividedBy(2));
            if (first(kept + 1, middle, through).size() > kept) {
                early = middle;
            } else {
                late = middle;
            }
        }
        return timetable.slotAfter(early);
    }
}

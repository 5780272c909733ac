package io.mandate.verify.simulation.schedule;

import io.mandate.election.Run;
import io.mandate.verify.simulation.shared.Violations;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What becomes of each slot of an {@link AttemptSimulation}, and the judge of that. Times are seconds.
 *
 * <ul>
 *   <li>J8: while the database answers, the oldest open slot advances within a bound.
 *   <li>Attempts: a slot has few attempts while the database answers, and none after its commit.
 *   <li>Lost: a slot commits unless its own work always fails, also if it was requested or retried by the operator.
 *   <li>Silent: the log names each other slot as given up.
 * </ul>
 */
final class SlotFates {
    /** More than the attempts that a run gets which is cut off without having advanced. */
    static final int PIECES = 11;

    /** The attempts of a slot that fails for 5 minutes, with some that a deployment adds. */
    private static final int ATTEMPTS_MAX = 14;

    /** Beyond a deadline and a delay: the pause of an outage, and a failover for each piece. */
    private static final long ALLOWANCE = 60 + PIECES * 25;

    enum Fate {
        SUCCEEDS,
        FAILS,
        LOSES_CONNECTION,
        ENDS_ITS_PROCESS,
        DEADLOCKS_THRICE,
        CRASHES_AFTER_EACH_PIECE,
        OUTLASTS_DEPLOYMENTS
    }

    private static final Set<Fate> HOPELESS = Set.of(Fate.FAILS, Fate.LOSES_CONNECTION, Fate.ENDS_ITS_PROCESS);

    /** One slot that has begun. */
    static final class Slot {
        final Instant time;
        Fate fate;
        boolean hasCommitted;
        private final boolean requested;
        private boolean isGivenUp;
        private int attempts;

        private Slot(Run run, Fate fate) {
            this.time = run.slot();
            this.requested = run.requested();
            this.fate = fate;
        }

        void mended() {
            fate = Fate.SUCCEEDS;
            isGivenUp = false;
            attempts = 0;
        }

        @Override
        public String toString() {
            return (requested ? "the requested slot " : "the slot ") + time + " (" + fate + ")";
        }
    }

    private final Map<Instant, Slot> slots = new HashMap<>();
    private final long bound;
    private final Violations violations;
    private final LongSupplier clock;

    /** When the job has last begun a new slot, or met an outage. */
    private long advanced;

    SlotFates(Duration period, Violations violations, LongSupplier clock) {
        this.bound = 2 * period.toSeconds() + ALLOWANCE;
        this.violations = violations;
        this.clock = clock;
    }

    Slot of(Run run, Supplier<Fate> fate) {
        requireAdvance();
        return slots.computeIfAbsent(run.slot(), time -> {
            // The crashes of a requested slot take the job's time too.
            advanced = clock.getAsLong();
            return new Slot(run, fate.get());
        });
    }

    private void requireAdvance() {
        if (clock.getAsLong() - advanced > bound) {
            violations.add("J8: no new slot has begun since " + advanced + " s, though the database answers");
        }
    }

    void metOutage(Slot slot) {
        advanced = clock.getAsLong();
        slot.attempts = HOPELESS.contains(slot.fate) ? 0 : slot.attempts;
    }

    /** A request begins the attempts of an open requested slot anew, which then take the job's time as a new one's. */
    void requested() {
        for (Slot slot : slots.values()) {
            if (slot.requested && HOPELESS.contains(slot.fate)) {
                slot.attempts = -1;
                advanced = slot.isGivenUp ? advanced : clock.getAsLong();
            }
        }
    }

    /** Returns the number of this attempt among those that have reached the database. */
    int began(Slot slot) {
        slot.attempts++;
        if (slot.hasCommitted || slot.attempts > ATTEMPTS_MAX) {
            violations.add("Attempts: " + slot + " has attempt " + slot.attempts + ", committed " + slot.hasCommitted);
        }
        return slot.attempts;
    }

    void givenUp(Instant time) {
        Optional.ofNullable(slots.get(time)).ifPresent(slot -> slot.isGivenUp = true);
    }

    /** Returns the latest, because the store keeps only some. */
    Optional<Slot> anyGivenUp() {
        return slots.values().stream().filter(slot -> slot.isGivenUp).max(Comparator.comparing(slot -> slot.time));
    }

    void checkAtEnd() {
        requireAdvance();
        for (Slot slot : slots.values()) {
            if (!slot.hasCommitted && !HOPELESS.contains(slot.fate)) {
                violations.add("Lost: " + slot + " has not committed");
            } else if (!slot.hasCommitted && !slot.isGivenUp) {
                violations.add("Silent: " + slot + " has not committed, and the log does not give it up");
            }
        }
    }
}

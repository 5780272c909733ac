package io.mandate.verify.simulation.schedule;

import io.mandate.election.Run;
import io.mandate.verify.simulation.shared.Violations;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of each slot of an {@link AttemptSimulation}, and the judge of that. Times are seconds.
 *
 * <ul>
 *   <li>J8: while the database answers, the oldest open slot advances within a bound.
 *   <li>Behind: a failing slot that is late behind two given-up ones makes way soon, so that the job catches up.
 *   <li>Attempts: a slot has few attempts while the database answers, and none after its commit.
 *   <li>Early: no slot is given up that waits for an input which comes before its deadline, or for a database or a lock
 *       that is back within the time for which slots are held.
 *   <li>Skipped: no slot is skipped because an earlier one was held.
 *   <li>Lost: a slot commits unless it always fails, also if it was requested or retried by the operator.
 *   <li>Silent: the log names each other slot as given up.
 * </ul>
 */
final class SlotFates {
    /** More than the attempts that a run gets which is cut off without having advanced. */
    static final int PIECES = 11;

    /** The attempts while a pause doubles, with those of a setback and some that a deployment adds. */
    private static final int ATTEMPTS_AT_FIRST = 16;

    /** The further attempts of a slot, at half of the longest pause. */
    private static final int ATTEMPTS_LATER_MAX = 48;

    /** Half of the pause of a slot that is held up. */
    private static final long PAUSE_MIN = 30;

    enum Fate {
        SUCCEEDS,
        FAILS,
        LOSES_CONNECTION,
        ENDS_ITS_PROCESS,
        DEADLOCKS_THRICE,
        CRASHES_AFTER_EACH_PIECE,
        OUTLASTS_DEPLOYMENTS,
        AWAITS_INPUT,
        READS_SECOND_DATABASE,
        WAITS_FOR_LOCK,
        READS_RETIRED_DATABASE,
        ALWAYS_CONFLICTS
    }

    private static final Set<Fate> HOPELESS = Set.of(
            Fate.FAILS,
            Fate.LOSES_CONNECTION,
            Fate.ENDS_ITS_PROCESS,
            Fate.READS_RETIRED_DATABASE,
            Fate.ALWAYS_CONFLICTS);
    private static final Set<Fate> HELD_UP =
            Set.of(Fate.READS_SECOND_DATABASE, Fate.WAITS_FOR_LOCK, Fate.READS_RETIRED_DATABASE, Fate.ALWAYS_CONFLICTS);

    /** One slot that has begun. */
    static final class Slot {
        final Instant time;
        Fate fate;
        boolean hasCommitted;

        /** When the slot's input comes, or its lock is free; null until an attempt has failed for that. */
        @Nullable
        Instant readyAt;

        private final boolean requested;
        private boolean isGivenUp;

        /**
         * Whether the slot was still held up shortly before the limit for that, or has lacked its input while behind.
         */
        private boolean isExcused;

        private int attempts;

        /** Whether the slot was behind at its first attempt. */
        private boolean wasBehind;

        /** When the attempts that are counted began. */
        private long since;

        private Slot(Run run, Fate fate) {
            this.time = run.slot();
            this.requested = run.requested();
            this.fate = fate;
        }

        void mended() {
            fate = Fate.SUCCEEDS;
            isGivenUp = false;
            isExcused = false;
            attempts = 0;
        }

        @Override
        public String toString() {
            return (requested ? "the requested slot " : "the slot ") + time + " (" + fate + ")";
        }
    }

    private final Map<Instant, Slot> slots = new HashMap<>();
    private final Pace pace;
    private final boolean isDelay;
    private final long holdMax;
    private final long allowance;
    private final Violations violations;
    private final LongSupplier clock;

    /** When the job has last begun a new slot, met an outage, or had a reason to hold a slot. */
    private long advanced;

    /** @param clock the seconds since 1970 */
    SlotFates(Pace pace, boolean isDelay, Violations violations, LongSupplier clock) {
        this.pace = pace;
        this.isDelay = isDelay;
        this.holdMax = pace.holdMax(isDelay);
        // Beyond a deadline and a delay: the pause of an outage, and a failover for each piece.
        this.allowance = 60 + PIECES * (pace.ttl() + 10);
        this.advanced = clock.getAsLong();
        this.violations = violations;
        this.clock = clock;
    }

    /** Returns the fates with which a run's slot ends before the seed does. No slot waits for a requested one. */
    List<Fate> possible(Run run) {
        boolean outlastsHold = pace.calm() > (run.requested() ? Pace.DAY : holdMax);
        return Stream.of(Fate.values())
                .filter(fate -> outlastsHold || !HELD_UP.contains(fate) || !HOPELESS.contains(fate))
                .toList();
    }

    Slot of(Run run, Supplier<Fate> fate) {
        requireAdvance();
        return slots.computeIfAbsent(run.slot(), time -> {
            advanced = clock.getAsLong();
            return new Slot(run, fate.get());
        });
    }

    private void requireAdvance() {
        if (clock.getAsLong() - advanced > 2 * pace.period() + allowance) {
            violations.add("J8: no new slot has begun since " + Instant.ofEpochSecond(advanced)
                    + ", though the database answers");
        }
    }

    void metOutage(Slot slot) {
        advanced = clock.getAsLong();
        slot.attempts = HOPELESS.contains(slot.fate) ? 0 : slot.attempts;
    }

    /** Notes that an attempt was held up. A slot of the schedule may hold the later ones, but only for a time. */
    void heldUp(Slot slot) {
        long now = clock.getAsLong();
        long released = slot.time.getEpochSecond() + holdMax;
        slot.isExcused = now > released - 4 * PAUSE_MIN;
        if (slot.requested) {
            return;
        }
        if (now < released) {
            advanced = now;
        } else if (now > Math.max(released, slot.since + pace.period()) + allowance && HOPELESS.contains(slot.fate)) {
            violations.add("J8: " + slot + " still holds the later slots");
        }
    }

    /** A request begins the attempts of an open requested slot anew. */
    void requested() {
        for (Slot slot : slots.values()) {
            if (slot.requested && (HOPELESS.contains(slot.fate) || waits(slot))) {
                slot.attempts = -1;
            }
        }
    }

    /** Returns the number of this attempt among those that have reached the database. */
    int began(Slot slot) {
        long now = clock.getAsLong();
        slot.since = slot.attempts <= 0 ? now : slot.since;
        slot.attempts++;
        if (slot.requested && (slot.fate == Fate.ENDS_ITS_PROCESS || slot.fate == Fate.CRASHES_AFTER_EACH_PIECE)) {
            // The crashes of a requested slot take the job's time too.
            advanced = now;
        }
        long later = HELD_UP.contains(slot.fate)
                ? (now - slot.since) / PAUSE_MIN
                : Math.min(ATTEMPTS_LATER_MAX, pace.period() / PAUSE_MIN);
        if (slot.fate == Fate.FAILS
                && slot.attempts > 1
                && slot.wasBehind
                && now > slot.since + pace.period() / 24 + 6) {
            violations.add("Behind: " + slot + " has attempt " + slot.attempts + " after " + (now - slot.since) + " s");
        }
        slot.wasBehind = slot.attempts == 1 ? isBehind(slot) : slot.wasBehind;
        if (slot.hasCommitted || slot.attempts > ATTEMPTS_AT_FIRST + later) {
            violations.add("Attempts: " + slot + " has attempt " + slot.attempts + ", committed " + slot.hasCommitted);
        }
        return slot.attempts;
    }

    /** Notes a slot's first failure for a missing input, for which a slot that is behind need not wait. */
    void missedInput(Slot slot) {
        slot.isExcused = isBehind(slot);
    }

    /** Whether the two slots before this one were given up, and the one after it is due. */
    private boolean isBehind(Slot slot) {

        return !isDelay
                && !slot.requested
                && Stream.of(1, 2)
                        .map(back -> slots.get(slot.time.minusSeconds(back * pace.period())))
                        .allMatch(before -> before != null && before.isGivenUp)
                && slot.time.getEpochSecond() + pace.period() <= clock.getAsLong();
    }

    void givenUp(Instant time) {
        Slot slot = slots.get(time);
        if (slot != null) {
            slot.isGivenUp = true;

            if (waits(slot) && mustCommit(slot)) {
                violations.add("Early: " + slot + " is given up, though it could still succeed");
            }
        }
    }

    private static boolean waits(Slot slot) {
        return slot.fate == Fate.AWAITS_INPUT || HELD_UP.contains(slot.fate);
    }

    private static boolean mustCommit(Slot slot) {
        return !HOPELESS.contains(slot.fate) && !slot.isExcused;
    }

    /** Returns the latest, because the store keeps only some. */
    Optional<Slot> anyGivenUp() {
        return slots.values().stream().filter(slot -> slot.isGivenUp).max(Comparator.comparing(slot -> slot.time));
    }

    void checkAtEnd() {
        requireAdvance();
        for (Slot slot : slots.values()) {
            if (!slot.hasCommitted && mustCommit(slot)) {
                violations.add("Lost: " + slot + " has not committed");
            } else if (!slot.hasCommitted && !slot.isGivenUp) {
                violations.add("Silent: " + slot + " has not committed, and the log does not give it up");
            }
        }
    }
}

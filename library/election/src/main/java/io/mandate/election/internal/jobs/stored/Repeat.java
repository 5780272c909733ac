package io.mandate.election.internal.jobs.stored;

import java.time.Instant;
import java.util.Optional;

/**
 * The next attempt of a slot. It stays in the job's record until that attempt has ended.
 *
 * @param at when it is due
 * @param until when the slot is given up if the attempt has not begun; empty for never
 */
public record Repeat(Instant slot, int attempt, Instant at, Optional<Instant> until, Tally tally) {
    /**
     * The counts of a slot's earlier attempts, which decide the next pause and when the slot is given up.
     *
     * @param failures the attempts that have failed by their own work, each of which doubles the pause
     * @param setbacks the attempts that were cut off, or lost their connection or a conflict
     * @param deadline the first due time of the schedule after the first of these attempts ended; empty if none is
     *     counted
     */
    public record Tally(int failures, int setbacks, Optional<Instant> deadline) {
        public static final Tally NONE = new Tally(0, 0, Optional.empty());

        public Tally plusFailure() {
            return new Tally(failures + 1, setbacks, deadline);
        }

        public Tally plusSetback() {
            return new Tally(failures, setbacks + 1, deadline);
        }

        public Tally withoutSetbacks() {
            return new Tally(failures, 0, deadline.filter(fixed -> failures > 0));
        }

        /** Sets the deadline, unless an earlier attempt has set an earlier one. */
        public Tally dueBy(Instant nextSlot) {
            return new Tally(failures, setbacks, Optional.of(Times.earlier(deadline.orElse(nextSlot), nextSlot)));
        }
    }

    public Repeat dueAt(Instant time) {
        return new Repeat(slot, attempt, time, until, tally);
    }

    /**
     * Returns this attempt, to be given up at {@code nextSlot} at the latest. Used after a change of the schedule,
     * whose next slot may come sooner. An attempt that is never given up stays unchanged.
     */
    public Repeat lapsingBy(Instant nextSlot) {
        return new Repeat(slot, attempt, at, until.map(end -> Times.earlier(end, nextSlot)), tally);
    }

    public Repeat with(Tally changed) {
        return new Repeat(slot, attempt, at, until, changed);
    }

    public boolean hasLapsed(Instant now) {
        return until.filter(end -> !end.isAfter(now)).isPresent();
    }
}

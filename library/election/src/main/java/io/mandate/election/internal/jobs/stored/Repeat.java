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
     * @param setbacks the attempts that were cut off, lost their connection, or were held up for too long
     * @param deadline the first due time of the schedule after the first attempt that failed or was held up; empty if
     *     none is counted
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

        /** Whether the deadline has passed without a counted attempt, as it does while a slot is held up. */
        public boolean hasOnlyWaitedPast(Instant now) {
            return failures == 0
                    && setbacks == 0
                    && deadline.filter(end -> !end.isAfter(now)).isPresent();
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
     * Returns this attempt with its due time, its limit and its deadline at {@code nextSlot} at the latest. Used after
     * a change of the schedule, whose next slot may come sooner. It adds no limit and no deadline.
     */
    public Repeat dueBy(Instant nextSlot) {
        return new Repeat(
                slot,
                attempt,
                Times.earlier(at, nextSlot),
                until.map(end -> Times.earlier(end, nextSlot)),
                tally.deadline().isPresent() ? tally.dueBy(nextSlot) : tally);
    }

    public boolean isAtDeadline() {
        return tally.deadline().equals(Optional.of(at));
    }

    public Repeat with(Tally changed) {
        return new Repeat(slot, attempt, at, until, changed);
    }

    public boolean hasLapsed(Instant now) {
        return until.filter(end -> !end.isAfter(now)).isPresent();
    }
}

package io.mandate.election;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The slots of a job that have begun and have not succeeded. {@link Jobs#retry} runs such a slot again.
 *
 * @param slots the slots that wait for a further attempt, and the last 10 that were given up; the latest slot first
 * @param givenUp how often a slot of the job was given up
 * @param waitsForConnection whether the run in progress waits, because other exactly-once jobs have their share of the
 *     pool, or because other partitions have {@linkplain ScheduleBuilder#partitionsAtOnce all places}
 * @apiNote For applications with jobs.
 */
public record UnfinishedSlots(List<Slot> slots, long givenUp, boolean waitsForConnection) {
    /**
     * One unfinished slot.
     *
     * @param slot when it was due, or when it was requested
     * @param requested whether {@link Jobs#runNow} caused it
     * @param attempts the number of its attempts that have ended
     * @param nextAttempt when its next attempt is due; empty if the slot was given up
     */
    public record Slot(Instant slot, boolean requested, int attempts, Optional<Instant> nextAttempt) {}

    /** Copies the list. */
    public UnfinishedSlots {
        slots = List.copyOf(slots);
    }
}

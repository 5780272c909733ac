package io.mandate.election;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One run of a job. Times are by the wall clock of the leader.
 *
 * @param slot what the work got as its slot: when the run was due, or when it was requested
 * @param requested whether {@link Jobs#runNow} caused it
 * @param attempt 1 for the first run of this slot
 * @param candidate where it ran; empty if that is unknown
 * @param began when the work began; while it runs and if it was cut off, when the leader began to claim the slot
 * @param ended when the work returned; empty while it runs, and if it was cut off
 * @param result how it ended
 * @param failure the beginning of the description of what the work threw; empty if it threw nothing
 */
public record JobRun(
        Instant slot,
        boolean requested,
        int attempt,
        String candidate,
        Instant began,
        Optional<Instant> ended,
        Result result,
        String failure) {
    /** How a run has ended. */
    public enum Result {
        /** Its end is not recorded yet. If its leader has died, the next one records it as cut off. */
        RUNNING,
        /** The work returned, also if it has ignored an interruption. */
        SUCCEEDED,
        /** The work threw. */
        FAILED,
        /** The work was interrupted at its {@linkplain ScheduleBuilder#timeLimit time limit}. */
        TIMED_OUT,
        /**
         * The term ended before the end of the run was recorded, or the work was interrupted at the drain timeout. It
         * may have done all, a part or nothing.
         */
        CUT_OFF
    }

    /** How long it took; empty unless it has {@link #ended}. */
    public Optional<Duration> duration() {
        return ended.map(end -> atLeastZero(began, end));
    }

    /** How long after its slot it began. */
    public Duration lateness() {
        return atLeastZero(slot, began);
    }

    private static Duration atLeastZero(Instant from, Instant to) {
        return to.isBefore(from) ? Duration.ZERO : Duration.between(from, to);
    }
}

package io.mandate.election;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The record of one run of a job. All times are by the wall clock of the leader.
 *
 * @param slot the slot that was passed to the work: when the run was due, or when it was requested
 * @param requested whether {@link Jobs#runNow} caused the run
 * @param attempt the number of the attempt, which is 1 for the first run of a slot
 * @param candidate the candidate that ran the work; empty if unknown
 * @param began when the work began; for a run that is in progress or was aborted, when the leader began to claim the
 *     slot
 * @param ended when the work returned; empty if the run is in progress or was aborted
 * @param result how the run ended
 * @param failure the class of the exception that the work threw and, {@linkplain ScheduleBuilder#failureMessagesKept
 *     for a time}, the beginning of its message; empty if the work threw nothing. For a successful run, it says how
 *     many pieces the slot has {@linkplain JobProgress#lost lost}, if any
 * @apiNote For applications with jobs.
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
    /** The outcome of a run. */
    public enum Result {
        /**
         * The end of the run is not recorded yet. If its leader has died, the next leader records the run as aborted.
         */
        RUNNING,
        /** The work returned normally, even if it ignored an interruption. */
        SUCCEEDED,
        /** The work threw an exception. */
        FAILED,
        /** The work was interrupted at its {@linkplain ScheduleBuilder#timeLimit time limit}. */
        TIMED_OUT,
        /**
         * The term ended before the end of the run was recorded, or the work was interrupted at the drain timeout. The
         * work may have had its whole effect, a part of it, or none.
         */
        CUT_OFF
    }

    /** Returns how long the run took, or an empty optional if the run has not {@link #ended}. */
    public Optional<Duration> duration() {
        return ended.map(end -> atLeastZero(began, end));
    }

    /** Returns how long after its slot the run began. The result is never negative. */
    public Duration lateness() {
        return atLeastZero(slot, began);
    }

    private static Duration atLeastZero(Instant from, Instant to) {
        return to.isBefore(from) ? Duration.ZERO : Duration.between(from, to);
    }
}

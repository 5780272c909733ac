package io.mandate.election.internal.handover;

import java.time.Instant;

/**
 * What one job of a candidate is doing, as far as a {@link HandOver} depends on it.
 *
 * @param due when the job's run became due; without meaning unless the kind is HELD, RUNNING or STUCK
 */
public record JobActivity(Kind kind, Instant due) {
    /** The activities of a job. */
    public enum Kind {
        /** The job waits: for its start, for a term, for its next slot, or for a store that has failed. */
        IDLE,
        /** The candidate follows, and the leader leaves this job overdue. */
        ASKING_FOR_TURN,
        /** A run is due, and was not allowed to begin. */
        HELD,
        /** The job reads or updates its records, and does not know yet which slots are due. */
        READING,
        /** A run of this term is being claimed, executed or recorded. */
        RUNNING,
        /** A run of this term ignores its interruption. */
        STUCK,
        /** A run has outlasted its term, and was interrupted. */
        LATE,
        /** A run has outlasted its term, and ignores its interruption. */
        LATE_AND_STUCK
    }

    /** Returns an activity without a run that is due. */
    public static JobActivity of(Kind kind) {
        return new JobActivity(kind, Instant.EPOCH);
    }

    /** Whether a run of the present term is under way. */
    boolean runsInTerm() {
        return kind == Kind.RUNNING || kind == Kind.STUCK;
    }

    /** Whether the job may still have to finish a run that was due by this time. */
    boolean owes(Instant time) {
        return kind == Kind.READING || (runsInTerm() && !due.isAfter(time));
    }

    /** Whether the next term must wait. A stuck run of an earlier term keeps only its own job from the next one. */
    boolean keepsTerm() {
        return runsInTerm() || kind == Kind.LATE;
    }

    /** Whether the job cannot be stopped yet. */
    boolean hasRun() {
        return keepsTerm() || kind == Kind.LATE_AND_STUCK;
    }
}

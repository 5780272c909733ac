package io.mandate.election.internal.jobs.machine;

/**
 * A summary of a job's state, such as idle, running or stuck. {@link HandOver} uses it to decide whether the candidate
 * can give up its term without cutting off a run.
 */
enum Activity {
    /** The job waits: for its start, for a term, for its next slot, or for a store that has failed. */
    IDLE,
    /** The candidate is a follower, and requests a hand-over because the leader does not run this job. */
    REQUESTING_HAND_OVER,
    /** The job reads or updates its records, and does not know yet which slots are due. */
    READING,
    /** A run of this term is being claimed, executed or recorded. */
    RUNNING,
    /** A run of this term ignores its interruption. */
    STUCK,
    /** A run has outlasted its term, and was interrupted. */
    LATE,
    /** A run has outlasted its term, and ignores its interruption. */
    LATE_AND_STUCK,
    /** A run goes on after its term without an interruption, or its end is being recorded. */
    OUTLASTING;

    boolean runsInTerm() {
        return this == RUNNING || this == STUCK;
    }

    /** Whether the next term must wait for this job. A stuck run of an earlier term blocks only its own job. */
    boolean keepsTerm() {
        return runsInTerm() || this == LATE;
    }

    /** Whether the job has a run in progress, from this term or an earlier one, and so cannot be stopped yet. */
    boolean hasRun() {
        return keepsTerm() || this == LATE_AND_STUCK || this == OUTLASTING;
    }
}

package io.mandate.election.schedule;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link io.mandate.election.MissedRuns}
 */
@Deprecated
public enum Missed {
    /** Replaced by {@link io.mandate.election.MissedRuns#CATCH_UP}. */
    CATCH_UP,
    /** Replaced by {@link io.mandate.election.MissedRuns#SKIP}. */
    SKIP
}

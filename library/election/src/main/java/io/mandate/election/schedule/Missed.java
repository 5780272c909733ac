package io.mandate.election.schedule;

/** @deprecated use {@link io.mandate.election.MissedRuns} */
@Deprecated
public enum Missed {
    CATCH_UP,
    SKIP
}

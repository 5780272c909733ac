package io.mandate.election;

import io.mandate.election.internal.schedule.Slots;

/** The policy for slots that passed while no candidate led, or whose run did not return within its term. */
public enum MissedRuns {
    /** Their work runs, one after the other, the oldest first: at most for the latest {@value Slots#CATCH_UP_MAX}. */
    CATCH_UP,
    /** Their work does not run. */
    SKIP
}

package io.mandate.election;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a schedule on one candidate at one moment, for health checks. Do not use it to decide whether to write.
 *
 * @param state what the schedule is doing
 * @param waitsFor a description of what the schedule waits for, such as {@code "the slot at 2026-03-01T03:00:00Z"}
 * @param slot the running or the next slot; empty if this candidate does not know the slot
 * @param storeFailure a description of the last failure of the store; empty if the store has answered since
 * @param runFailure a description of the failure of the last run; empty if that run succeeded, or if this candidate has
 *     not run the job yet
 * @apiNote For applications with jobs.
 */
public record ScheduleHealth(
        State state, String waitsFor, Optional<Instant> slot, String storeFailure, String runFailure) {
    /** The states of a schedule. */
    public enum State {
        /** The schedule or its election is closed. */
        CLOSED,
        /** The candidate waits to lead, or to lead again. */
        CAMPAIGNING,
        /** The candidate leads, and waits for the store to read or record the last slot. */
        ASKING_STORE,
        /** The candidate leads, and waits until the next slot is due. */
        WAITING,
        /** The work is running, or waits for a retry after a failure. */
        RUNNING
    }
}

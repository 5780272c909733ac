package io.mandate.election;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a schedule, for health checks: not to act upon.
 *
 * @param state the state
 * @param waitsFor a description, for instance {@code "the slot at 2026-03-01T03:00:00Z"}
 * @param slot the slot that runs, or comes next; empty if this candidate does not know it
 * @param storeFailure the last failure of the store; empty if it has answered since
 * @param runFailure the failure of the last run; empty if it succeeded, or if nothing has run here yet
 */
public record ScheduleHealth(
        State state, String waitsFor, Optional<Instant> slot, String storeFailure, String runFailure) {
    /** The states of a schedule. */
    public enum State {
        /** It, or its election, is closed. */
        CLOSED,
        /** It waits to lead, or to lead again. */
        CAMPAIGNING,
        /** It leads, and waits for the store: it reads or records the last slot. */
        ASKING_STORE,
        /** It leads, and waits for a slot's time. */
        WAITING,
        /** Its work runs, or waits to run again after a failure. */
        RUNNING
    }
}

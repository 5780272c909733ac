package io.mandate.verify.simulation.election;

import io.mandate.verify.simulation.guard.PlantedGuardFault;
import io.mandate.verify.simulation.lease.PlantedLeaseFault;

/** A fault planted in the library or its store, to show that the simulation of elections detects it. */
public enum PlantedElectionFault {
    /** None. */
    NONE,
    /** A holder counts its deadline from the answer to a renewal instead of the request. */
    DEADLINE_FROM_THE_ANSWER,
    /** A term counts on the deadline of the present lease, while its key is on the lease before. */
    KEY_ON_THE_LEASE_BEFORE,
    /** The store gives a later term the token of an earlier one. */
    TOKENS_USED_AGAIN,
    /** Leases end after half of their time: the store's, or those that a host with a fast clock observes. */
    LEASES_END_EARLY,
    /** A candidate that is asked to resign releases the election before its work has returned. */
    RELEASED_BEFORE_DRAINED,
    /** Callbacks run on the loop, where they delay renewals. */
    CALLBACKS_ON_THE_LOOP,
    /** Leaders write without the guard. */
    GUARD_REMOVED(PlantedGuardFault.REMOVED),
    /** The guard refuses the larger token instead of the smaller. */
    GUARD_REFUSES_THE_LARGER(PlantedGuardFault.REFUSES_THE_LARGER),
    /** All leaders give the guard the same token. */
    GUARD_SEES_ONE_TOKEN(PlantedGuardFault.SEES_ONE_TOKEN),
    /** The guard's comparison and the write are two steps. */
    GUARD_COMPARES_BEFORE(PlantedGuardFault.COMPARES_BEFORE),
    /** The guard does not remember which operations were applied. */
    GUARD_FORGETS_OPERATIONS(PlantedGuardFault.FORGETS_OPERATIONS);

    private final PlantedGuardFault guard;

    PlantedElectionFault() {
        this(PlantedGuardFault.NONE);
    }

    PlantedElectionFault(PlantedGuardFault guard) {
        this.guard = guard;
    }

    PlantedGuardFault guard() {
        return guard;
    }

    PlantedLeaseFault leases() {
        return switch (this) {
            case TOKENS_USED_AGAIN -> PlantedLeaseFault.TOKENS_USED_AGAIN;
            case LEASES_END_EARLY -> PlantedLeaseFault.LEASES_END_EARLY;
            default -> PlantedLeaseFault.NONE;
        };
    }
}

package io.mandate.verify.simulation.lease;

/** A fault planted in the leases of a store, to show that a simulation detects it. */
public enum PlantedLeaseFault {
    /** None. */
    NONE,
    /** The store gives a later term the token of an earlier one. */
    TOKENS_USED_AGAIN,
    /** Leases end after half of their time. */
    LEASES_END_EARLY
}

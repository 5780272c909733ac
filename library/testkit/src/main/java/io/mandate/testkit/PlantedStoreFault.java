package io.mandate.testkit;

/**
 * A violation of the store contract that a test can plant in an in-memory store, to verify that a simulation or a test
 * suite detects it.
 *
 * @apiNote For applications.
 */
public enum PlantedStoreFault {
    /**
     * {@link io.mandate.election.store.Entry#creation} starts from 1 again after a directory was empty, so that fencing
     * tokens repeat.
     */
    CREATIONS_REPEAT,
    /**
     * {@link io.mandate.election.store.Entry#version} counts the writes since the key was created, so that the versions
     * of a deleted key repeat.
     */
    VERSIONS_REPEAT,
    /** Compare-and-set ignores the expected version. */
    EXPECTED_VERSION_IGNORED,
    /** Compare-and-set accepts a lease that has ended. */
    ENDED_LEASES_TAKEN,
    /** Delete ignores the expected creation revision of the key. */
    CREATION_IGNORED,
    /** Leases end after half of their TTL. */
    LEASES_END_EARLY,
    /** Leases never expire. */
    LEASES_NEVER_END,
    /** Renewals are acknowledged but have no effect. */
    RENEWALS_FORGOTTEN,
    /** Renewals of ended leases are acknowledged. */
    ENDED_LEASES_RENEWED,
    /** Revoking a lease does not delete its keys. */
    REVOKED_KEYS_STAY,
    /** A key is deleted when any lease with which it was ever written ends, not only its current lease. */
    FORMER_LEASES_COUNT
}

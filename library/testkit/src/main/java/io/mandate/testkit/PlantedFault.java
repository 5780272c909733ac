package io.mandate.testkit;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link PlantedStoreFault}, which has the same constants
 */
@Deprecated
public enum PlantedFault {
    CREATIONS_REPEAT,
    VERSIONS_REPEAT,
    EXPECTED_VERSION_IGNORED,
    ENDED_LEASES_TAKEN,
    CREATION_IGNORED,
    LEASES_END_EARLY,
    LEASES_NEVER_END,
    RENEWALS_FORGOTTEN,
    ENDED_LEASES_RENEWED,
    REVOKED_KEYS_STAY,
    FORMER_LEASES_COUNT
}

package io.mandate.verify.simulation.store;

import java.util.Locale;

/** What can happen to a store. Each is counted when it takes effect, and not when it is planned. */
public enum Fault {
    KILLS,
    POWER_FAILURES,
    ORDERLY_STOPS,
    PAUSES,
    NETWORK_CUTS,
    /** Flipped bits that a node has read. */
    FLIPPED_BITS,
    LOST_TAILS,
    LOST_FILES,
    OLD_IMAGES,
    /** Times that a majority of the disks were rolled back to their images at once. */
    RESTORED_MAJORITIES,
    /** Nodes that asked for their own place with an empty disk, while their volume was whole. */
    STARTS_WITHOUT_A_VOLUME,
    /** Parts of snapshots that took long. */
    SLOW_SNAPSHOT_PARTS,
    LEADERS_LOST_ON_SLOW_DISKS,
    /** Leases that were long enough for a checkpoint, and were ended by a later leader than had granted them. */
    INHERITED_LONG_LEASES,
    /** Nodes that started without complaint on files in which bits had flipped while they ran. */
    SCRUBBED_DISKS,
    /** Disks that have failed a write or an fsync. */
    FAILED_DISKS,
    /** Slow disks for which a node has waited. */
    SLOW_DISKS,
    /** Hung disks for which a node has waited. */
    HUNG_DISKS,
    /** Disks that were lost, or on which a node refused to start, and whose member was replaced. */
    REPLACED_DISKS,
    /** Lost disks for which a group waited, until the operator gave them up. */
    GIVEN_UP_MEMBERS,
    PROMOTIONS,
    LARGE_VALUES,
    LARGE_TRANSACTIONS,
    LARGE_DELETES,
    FULL_QUOTAS,
    RESTORES,
    FORCED_CLUSTERS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}

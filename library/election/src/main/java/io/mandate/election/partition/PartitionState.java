package io.mandate.election.partition;

import java.time.Instant;
import java.util.Optional;

/**
 * A partition when it was read.
 *
 * @param planned the member that should own it; empty if no member has capacity
 * @param owner the member that owns it; empty if none does
 * @param token of the owner's term; 0 if it has no owner
 * @param since when the owner's term began, by the owner's clock; empty if the history does not have it, or without
 *     {@link PartitionAdmin#detailedState}
 * @param pinned the member to which an operator has pinned it; empty if it is not pinned
 */
public record PartitionState(
        int partition,
        Optional<String> planned,
        Optional<String> owner,
        long token,
        Optional<Instant> since,
        Optional<String> pinned) {
    /** Whether its owner is not the planned one. */
    public boolean isMoving() {
        return !planned.equals(owner);
    }
}

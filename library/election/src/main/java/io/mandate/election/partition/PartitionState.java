package io.mandate.election.partition;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of one partition, at the time it was read.
 *
 * @param partition the number of the partition
 * @param planned the member to which the plan assigns the partition; empty if no member has capacity
 * @param owner the member that owns the partition; empty if it has no owner
 * @param token the fencing token of the owner's term; 0 if the partition has no owner
 * @param since when the owner's term began, by the owner's clock; empty if the history lacks the term, or if the state
 *     was not read by {@link PartitionAdmin#detailedState}
 * @param pinned the member to which an operator has pinned the partition; empty if it is not pinned
 * @apiNote For applications.
 */
public record PartitionState(
        int partition,
        Optional<String> planned,
        Optional<String> owner,
        long token,
        Optional<Instant> since,
        Optional<String> pinned) {
    /** Returns whether the current owner differs from the planned owner. */
    public boolean isMoving() {
        return !planned.equals(owner);
    }
}

package io.mandate.election.partition;

import java.util.Map;

/**
 * The owner of a partition, at the time it was last read.
 *
 * @param partition the number of the partition
 * @param member the name of the owner
 * @param token the fencing token of the owner's term. Send the token with each forwarded request, so that a later owner
 *     can refuse the request
 * @param labels the labels of the owner, such as its address; empty if the owner is no longer a member
 * @apiNote For applications.
 */
public record PartitionOwner(int partition, String member, long token, Map<String, String> labels) {
    /** Creates the owner, with an immutable copy of the labels. */
    public PartitionOwner {
        labels = Map.copyOf(labels);
    }
}

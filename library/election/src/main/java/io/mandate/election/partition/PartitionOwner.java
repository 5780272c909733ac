package io.mandate.election.partition;

import java.util.Map;

/**
 * The owner of a partition when it was last read.
 *
 * @param member the owner's name
 * @param token of its term. Send it along with forwarded requests, so that a later owner can refuse them
 * @param labels of the owner, such as its address; empty if it is no longer a member
 */
public record PartitionOwner(int partition, String member, long token, Map<String, String> labels) {
    public PartitionOwner {
        labels = Map.copyOf(labels);
    }
}

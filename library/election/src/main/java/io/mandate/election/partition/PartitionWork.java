package io.mandate.election.partition;

import java.util.List;

/** The work of a partition. */
@FunctionalInterface
public interface PartitionWork {
    /**
     * Runs on a thread of its own while this member owns the partition. Return soon after
     * {@link Partition#drainRequested}, and when interrupted. If it returns earlier, or throws, the partition is
     * released and taken again by the same member a second later.
     */
    void run(Partition partition) throws Exception;

    /**
     * Receives the partitions that would move to this member if their owners died, for instance to warm caches. Called
     * again whenever they change, never concurrently. The default does nothing.
     *
     * @param partitions in ascending order
     */
    default void standBy(List<Integer> partitions) {}
}

package io.mandate.election.partition;

import java.util.List;

/**
 * The work that a member runs for each partition that it owns, on one thread for each partition.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface PartitionWork {
    /**
     * Does the work of a partition for as long as this member owns the partition. This method runs on a separate
     * thread.
     *
     * <p>Return soon after {@link Partition#drainRequested} completes, and when the thread is interrupted. If this
     * method returns earlier, or throws, the member releases the partition and takes it again a second later.
     */
    void run(Partition partition) throws Exception;

    /**
     * Receives the partitions that would move to this member if their owners died, for example to warm caches. This
     * method is called again whenever the list changes, and never concurrently. The default implementation does
     * nothing.
     *
     * @param partitions the numbers of the partitions, in ascending order
     */
    default void standBy(List<Integer> partitions) {}
}

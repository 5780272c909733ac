package io.mandate.election.partition;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The asynchronous work of a partition, which needs no thread while it is idle. Pass it to
 * {@link PartitionedWorkload#joinAsync}. {@link PartitionWork} is the blocking counterpart.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface PartitionTask {
    /**
     * Starts the work of a partition that this member now owns. This method is called on a thread of the executor.
     *
     * <p>End the work soon after {@link Partition#drainRequested} completes, and when the
     * {@linkplain io.mandate.election.Term#ended term has ended}; no thread is interrupted in either case. If the work
     * ends earlier, or if this method throws, the member releases the partition and takes it again a second later.
     *
     * @return a stage that completes when the work has ended
     */
    CompletionStage<?> begin(Partition partition) throws Exception;

    /**
     * Receives the partitions that would move to this member if their owners died, as {@link PartitionWork#standBy}
     * does.
     */
    default void standBy(List<Integer> partitions) {}
}

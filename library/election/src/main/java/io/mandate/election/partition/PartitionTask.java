package io.mandate.election.partition;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The work of a partition, for work that needs no thread while it is idle. Otherwise as {@link PartitionWork}. */
@FunctionalInterface
public interface PartitionTask {
    /**
     * Starts the work: this member owns the partition now. Runs on a thread of the executor.
     *
     * @return completes when the work has ended. End it soon after {@link Partition#drainRequested}, and when the
     *     {@linkplain io.mandate.election.Term#ended term has ended}: no interrupt announces that. If it completes
     *     earlier, or if this method throws, the partition is released and taken again a second later
     */
    CompletionStage<?> begin(Partition partition) throws Exception;

    /** See {@link PartitionWork#standBy}. */
    default void standBy(List<Integer> partitions) {}
}

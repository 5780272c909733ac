package io.mandate.election.partition;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.internal.threads.WorkThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The strategy by which a member campaigns for a partition and runs its work: {@link ThreadedCampaigns} for blocking
 * work, or {@link TaskCampaigns} for asynchronous work. Thread-safe.
 */
interface PartitionCampaigns {
    /**
     * Campaigns in a partition's election, and runs the work in its terms.
     *
     * @param owned is called when a term begins, before its work
     * @param over is called when the work of a term has returned
     * @param threads records the threads on which the work runs
     * @return completes when the work has ended: it has returned or failed, the member has resigned, or, for
     *     asynchronous work, the term has ended
     */
    CompletableFuture<Void> campaign(
            Election election, Function<Term, Partition> owned, Runnable over, WorkThreads threads);

    /** See {@link PartitionWork#standBy}. */
    void standBy(List<Integer> partitions);
}

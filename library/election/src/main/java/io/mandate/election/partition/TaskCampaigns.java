package io.mandate.election.partition;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.internal.threads.WorkThreads;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs an asynchronous {@link PartitionTask} when the member wins a partition, and releases the partition when the
 * task's stage completes. No thread is occupied in between.
 */
final class TaskCampaigns implements PartitionCampaigns {
    private final PartitionTask task;

    TaskCampaigns(PartitionTask task) {
        this.task = task;
    }

    @Override
    public CompletableFuture<Void> campaign(
            Election election, Function<Term, Partition> owned, Runnable over, WorkThreads threads) {
        return election.lead()
                .thenCompose(leadership -> begin(owned.apply(leadership.term()), threads)
                        .handle((nothing, failure) -> {
                            over.run();
                            return released(leadership, failure);
                        })
                        .thenCompose(left -> left));
    }

    /** Starts the task. An exception is returned as a failed stage, so that the term is always released. */
    private CompletionStage<?> begin(Partition partition, WorkThreads threads) {
        threads.entered();
        try {
            return Objects.requireNonNull(
                    task.begin(partition),
                    "PartitionTask.begin returned null: return a stage that completes when the work has ended");
        } catch (Throwable failed) {
            return CompletableFuture.failedFuture(failed);
        } finally {
            threads.left();
        }
    }

    private static CompletableFuture<Void> released(Leadership leadership, Throwable failure) {
        boolean ended = leadership.term().ended().isDone();
        CompletableFuture<Void> left = leadership.release();
        // Ignore a failure after the term has ended: it results from that end, and is no fault of the work.
        return failure == null || ended ? left : left.thenCompose(released -> CompletableFuture.failedFuture(failure));
    }

    @Override
    public void standBy(List<Integer> partitions) {
        task.standBy(partitions);
    }
}

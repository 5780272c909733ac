package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link StoreConformance} that runs a partitioned workload. It tests that three members share the
 * partitions, and take over those of a member that leaves or dies.
 */
abstract class PartitionConformance extends BatchConformance {
    private static final int PARTITIONS = 30;
    private static final Duration REBALANCE_DELAY = Duration.ofMillis(50);

    /** The tokens of each partition's terms, in any order, since the work begins on different threads. */
    private final ConcurrentMap<Integer, Queue<Long>> tokens = new ConcurrentHashMap<>();

    private final List<PartitionMembership> memberships = new ArrayList<>();

    private PartitionMembership join(LeaseStore connection, String member) {
        PartitionMembership membership = PartitionedWorkload.of(connection, prefix + "workload", PARTITIONS)
                .member(member)
                .ttl(Duration.ofMillis(ttlMillis()))
                .rebalanceDelay(REBALANCE_DELAY)
                .joinAsync(this::work);
        memberships.add(membership);
        return membership;
    }

    private CompletableFuture<Void> work(Partition partition) {
        tokensOf(partition.index()).add(partition.term().token());
        CompletableFuture<Void> returned = new CompletableFuture<>();
        partition.drainRequested().thenRun(() -> returned.complete(null));
        partition.term().ended().thenRun(() -> returned.complete(null));
        return returned;
    }

    private Queue<Long> tokensOf(int partition) {
        return tokens.computeIfAbsent(partition, index -> new ConcurrentLinkedQueue<>());
    }

    private void eventuallyOwned(Map<PartitionMembership, Integer> partitions) {
        eventually(
                "partitions are owned by " + partitions.values(),
                () -> partitions.entrySet().stream()
                        .allMatch(membership -> membership.getKey().owned().size() == membership.getValue()));
    }

    @Test
    void partitionsAreSharedHandedOverAndTakenOver() throws Exception {
        List<CompletableFuture<Void>> closed;
        try {
            shareHandOverAndTakeOver(oneMore());
        } finally {
            closed = memberships.stream().map(PartitionMembership::closeAsync).toList();
        }
        eventually(
                "all members have left, including the one whose store is closed",
                () -> closed.stream().allMatch(CompletableFuture::isDone));
    }

    private void shareHandOverAndTakeOver(LeaseStore dying) {
        PartitionMembership stays = join(store, "a");
        PartitionMembership dies = join(dying, "b");
        PartitionMembership leaves = join(other, "c");
        eventuallyOwned(Map.of(stays, PARTITIONS / 3, dies, PARTITIONS / 3, leaves, PARTITIONS / 3));

        CompletableFuture<Void> left = leaves.closeAsync();
        eventuallyOwned(Map.of(stays, PARTITIONS / 2, dies, PARTITIONS / 2, leaves, 0));
        eventually("the closed member has left", left::isDone);

        dying.close();
        eventuallyOwned(Map.of(stays, PARTITIONS, dies, 0));

        // On a slow machine the member may lose its lease at any time, and take its partitions again.
        List<Integer> all = IntStream.range(0, PARTITIONS).boxed().toList();
        eventually("the last member works on each partition, with its largest token", () -> {
            Map<Integer, Long> owned = stays.owned();
            return List.copyOf(owned.keySet()).equals(all)
                    && all.stream()
                            .allMatch(partition -> tokensOf(partition).stream()
                                    .max(Long::compare)
                                    .equals(Optional.ofNullable(owned.get(partition))));
        });
        for (int partition : all) {
            assertThat(List.copyOf(tokensOf(partition)))
                    .as("tokens of partition %d", partition)
                    .doesNotHaveDuplicates();
        }
    }
}

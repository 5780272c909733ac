package io.mandate.election.internal.move;

import io.mandate.election.internal.plan.Plan;
import io.mandate.election.internal.plan.PlanKeys;
import io.mandate.election.internal.queue.CandidateKeys;
import io.mandate.election.internal.queue.ElectionQueue;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The part of a move that concerns a workload. Its partitions are too many to hold. But a member whose key is deleted
 * drains its partitions, and then campaigns for its name again, where it learns of the move. Does nothing if the name
 * is no workload's. Thread-safe.
 */
final class WorkloadMove {
    private static final long POLL_NANOS = 100_000_000;

    private final LeaseStore store;
    private final String workload;
    private final Scheduler clocks;

    WorkloadMove(HeldElection side, Scheduler clocks) {
        this.store = side.store();
        this.workload = side.name();
        this.clocks = clocks;
    }

    /** Makes all members give up their partitions. */
    CompletionStage<Void> dismissMembers() {
        return partitions()
                .thenCompose(partitions -> partitions == 0
                        ? CompletableFuture.completedFuture(List.<Entry>of())
                        : store.list(PlanKeys.members(workload), LeaseStore.LIST_MAX))
                .thenCompose(members -> HeldElection.forEach(
                        members.stream().filter(WorkloadMove::isMember).toList(),
                        member -> store.delete(member.key(), member.creation()).thenAccept(deleted -> {})));
    }

    private static boolean isMember(Entry entry) {
        String key = entry.key();
        return CandidateKeys.isCandidate(key.substring(0, key.lastIndexOf(CandidateKeys.MEMBER_END) + 1), entry);
    }

    private CompletionStage<Integer> partitions() {
        return store.read(PlanKeys.plan(workload))
                .thenApply(
                        plan -> plan.map(Entry::value).map(Plan::partitionsOf).orElse(0));
    }

    /** Completes when no partition has an owner. */
    CompletionStage<Void> drained() {
        return partitions().thenCompose(partitions -> {
            List<Integer> batches = IntStream.iterate(0, from -> from < partitions, from -> from + LeaseStore.BATCH_MAX)
                    .boxed()
                    .toList();
            return HeldElection.forEach(
                    batches,
                    from -> drained(IntStream.range(from, Math.min(partitions, from + LeaseStore.BATCH_MAX))
                            .mapToObj(partition -> PlanKeys.election(workload, partition))
                            .toList()));
        });
    }

    private CompletionStage<Void> drained(List<String> elections) {
        return ElectionQueue.living(
                        store,
                        () -> ElectionQueue.firstOfEach(store, elections),
                        owners ->
                                owners.stream().flatMap(owner -> owner.stream()).toList())
                .thenCompose(owners -> {
                    if (owners.stream().allMatch(owner -> owner.isEmpty())) {
                        return CompletableFuture.allOf();
                    }
                    CompletableFuture<Boolean> later = new CompletableFuture<>();
                    clocks.execute(() -> clocks.schedule(POLL_NANOS, () -> later.complete(true)));
                    return later.thenCompose(passed -> drained(elections));
                });
    }
}

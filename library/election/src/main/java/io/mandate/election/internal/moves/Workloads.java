package io.mandate.election.internal.moves;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.partitions.plan.PlanKeys;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Finds and stops the partitioned workloads that a move covers. A move does not request a hand-over for each partition,
 * because there can be thousands, and an owner notices such a request only at its next poll. Thread-safe.
 */
record Workloads(LeaseStore store) {
    /** Returns the workloads, with these names or below them, that have a partition among the queues. */
    CompletionStage<List<String>> owning(List<String> queues, List<String> names) {
        return among(queues.stream()
                .flatMap(queue -> PlanKeys.partitionOf(queue).stream())
                .map(Map.Entry::getKey)
                .distinct()
                .filter(parent -> names.stream().anyMatch(name -> TermOrigin.isWithin(parent, name)))
                .toList());
    }

    /** Returns the given names that are workloads. */
    CompletionStage<List<String>> among(List<String> names) {
        List<String> found = new ArrayList<>();
        return Steps.forEach(
                        names,
                        name -> store.read(PlanKeys.plan(name))
                                .thenAccept(read -> read.ifPresent(plan -> found.add(name))))
                .thenApply(all -> found);
    }

    /**
     * Makes all members give up their partitions. A member whose key is deleted drains, and then campaigns for its name
     * again, where it learns of the move.
     */
    CompletionStage<Void> dismissMembers(List<String> workloads) {
        return Steps.forEach(
                workloads,
                workload -> store.list(PlanKeys.members(workload), LeaseStore.LIST_MAX)
                        .thenCompose(members -> Steps.forEach(
                                members.stream().filter(Workloads::isMember).toList(),
                                member -> store.delete(member.key(), member.creation()))));
    }

    private static boolean isMember(Entry entry) {
        String key = entry.key();
        return CandidateKeys.isCandidate(key.substring(0, key.lastIndexOf(CandidateKeys.MEMBER_END) + 1), entry);
    }
}

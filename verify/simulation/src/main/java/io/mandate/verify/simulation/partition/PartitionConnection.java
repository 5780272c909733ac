package io.mandate.verify.simulation.partition;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A member's connection, which counts its requests and plants faults in them. */
final class PartitionConnection extends ForwardingStore {
    private final PartitionSimulation simulation;
    private @Nullable List<Entry> previousMembers;

    PartitionConnection(LeaseStore inner, PartitionSimulation simulation) {
        super(inner);
        this.simulation = simulation;
    }

    private boolean isPlanted(PlantedPartitionFault fault) {
        return simulation.planted() == fault;
    }

    private <A> CompletionStage<A> counted(CompletionStage<A> answer) {
        simulation.countRequest();
        return answer.whenComplete((value, failure) -> {
            if (failure != null) {
                simulation.countUnanswered();
            }
        });
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return counted(inner.read(key));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        List<Entry> before = previousMembers;
        if (!isPlanted(PlantedPartitionFault.MEMBERS_READ_BEFORE_THE_PLAN)
                || !prefix.equals(PartitionSimulation.MEMBERS)) {
            return counted(inner.list(prefix, limit));
        }
        CompletionStage<List<Entry>> asked = counted(inner.list(prefix, limit)).thenApply(entries -> {
            previousMembers = entries;
            return entries;
        });
        return before == null ? asked : asked.thenApply(entries -> before);
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        if (isPlanted(PlantedPartitionFault.PLAN_WITHOUT_COMPARE) && key.equals(PartitionSimulation.PLAN)) {
            return inner.read(key)
                    .thenCompose(present ->
                            inner.compareAndSet(key, present.map(Entry::version).orElse(0L), value, leaseId));
        }
        boolean unleased = isPlanted(PlantedPartitionFault.REGISTRATION_WITHOUT_LEASE)
                && key.startsWith(PartitionSimulation.MEMBERS);
        return counted(inner.compareAndSet(key, expectedVersion, value, unleased ? 0 : leaseId));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return counted(inner.delete(key, creation));
    }

    /** A batch is one request: it gets through or is lost as a whole. */
    @Override
    public CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
        return counted(inner.readAll(keys));
    }

    @Override
    public CompletionStage<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        return counted(inner.listAll(prefixes, limit));
    }

    @Override
    public CompletionStage<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        return isPlanted(PlantedPartitionFault.REGISTRATION_WITHOUT_LEASE)
                ? super.compareAndSetAll(changes, leaseId)
                : counted(inner.compareAndSetAll(changes, leaseId));
    }

    @Override
    public CompletionStage<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        return counted(inner.deleteAll(removals));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return counted(inner.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return counted(inner.renew(leaseId));
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return counted(inner.revoke(leaseId));
    }
}

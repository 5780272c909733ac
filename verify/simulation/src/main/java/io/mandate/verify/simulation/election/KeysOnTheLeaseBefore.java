package io.mandate.verify.simulation.election;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Makes terms count on another lease than their keys are on: a key is put on the lease that has ended for its holder,
 * as long as the store still has it. Revocations are lost, as they may be on any network.
 */
final class KeysOnTheLeaseBefore extends ForwardingStore {
    private long endedLeaseId;

    KeysOnTheLeaseBefore(LeaseStore inner) {
        super(inner);
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        endedLeaseId = leaseId;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        if (leaseId == 0 || endedLeaseId == 0) {
            return inner.compareAndSet(key, expectedVersion, value, leaseId);
        }
        return inner.compareAndSet(key, expectedVersion, value, endedLeaseId).thenApply(result -> {
            if (result instanceof CasResult.NoSuchLease) {
                endedLeaseId = 0;
            }
            return result;
        });
    }
}

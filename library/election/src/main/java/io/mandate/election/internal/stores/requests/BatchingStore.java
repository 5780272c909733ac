package io.mandate.election.internal.stores.requests;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A {@link LeaseStore} decorator that queues reads, lists, writes and deletes in a {@link Lane}, which sends them in
 * batches. A thousand elections that campaign at once then need only about ten requests. Lease operations and watches
 * go to the store directly. Concurrent requests may take effect in any order, as without batches. Confined to the loop.
 */
final class BatchingStore implements LeaseStore {
    private final LeaseStore inner;
    private final Scheduler loop;
    private final Lane lane;

    BatchingStore(LeaseStore inner, Scheduler loop, Lane lane) {
        this.inner = inner;
        this.loop = loop;
        this.lane = lane;
    }

    @Override
    public StoreGuarantees guarantees() {
        return inner.guarantees();
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return lane.ask(new RequestKind.Reads(), key);
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return lane.ask(new RequestKind.Lists(limit), prefix);
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return lane.ask(new RequestKind.Changes(leaseId), new ConditionalPut(key, expectedVersion, value));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return lane.ask(new RequestKind.Removals(), new ConditionalDelete(key, creation));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return inner.grant(ttlMillis);
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return inner.renew(leaseId);
    }

    @Override
    public CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return inner.renewStandby(leaseId);
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return inner.revoke(leaseId);
    }

    /**
     * Delegates the call, and completes the stage on the loop, so that the caller can send further requests from its
     * callback.
     */
    @Override
    public CompletionStage<Boolean> endIfAbandoned(long leaseId) {
        return inner.endIfAbandoned(leaseId).whenCompleteAsync((ended, failure) -> {}, loop::execute);
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        return inner.watch(prefix, changed);
    }

    @Override
    public Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        return inner.watchKeys(prefix, changed);
    }

    @Override
    public void close() {
        inner.close();
    }

    @Override
    public boolean isClosed() {
        return inner.isClosed();
    }
}

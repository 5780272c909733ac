package io.mandate.testkit.internal.tools;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A store that delegates requests to another store. Override methods to change the store's behaviour in a test. Batch
 * methods such as {@code readAll} keep their default implementations, which call the single-key methods of this class.
 *
 * <p>This class is as thread-safe as the store that it wraps.
 */
public class ForwardingStore implements LeaseStore {
    /** The store to which requests are forwarded. */
    protected final LeaseStore inner;

    /**
     * Creates a store that delegates to {@code inner}. Closing this store also closes {@code inner}.
     *
     * @param inner the store that receives the requests
     */
    public ForwardingStore(LeaseStore inner) {
        this.inner = inner;
    }

    @Override
    public StoreGuarantees guarantees() {
        return inner.guarantees();
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return inner.read(key);
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return inner.list(prefix, limit);
    }

    @Override
    public CompletionStage<List<Entry>> scan(List<String> prefixes) {
        return inner.scan(prefixes);
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return inner.compareAndSet(key, expectedVersion, value, leaseId);
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return inner.delete(key, creation);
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
    public LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        return inner.bindToConnection(lease, graceMillis, listener);
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return inner.revoke(leaseId);
    }

    @Override
    public CompletionStage<Boolean> endIfAbandoned(long leaseId) {
        return inner.endIfAbandoned(leaseId);
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        return inner.watch(prefix, changed);
    }

    @Override
    public boolean isClosed() {
        return inner.isClosed();
    }

    @Override
    public void close() {
        inner.close();
    }
}

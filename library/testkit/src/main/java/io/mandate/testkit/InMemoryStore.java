package io.mandate.testkit;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * An in-memory store that runs in real time, for unit tests. Create one with {@link SimulatedStore#inMemory()}.
 *
 * <p>It implements the whole contract of {@link LeaseStore}. Responses and watch notifications arrive on a daemon
 * thread, which ends while the store is idle. This class is thread-safe.
 *
 * <p>A new store inherits the identity of the last store that was closed or has no candidates left. Guards then treat
 * both as the same store, so tests that each create a store can share a guarded database. The new store's tokens begin
 * anew, however. To test how guards refuse another store, create both stores before you use either.
 *
 * @apiNote For applications.
 */
public final class InMemoryStore implements LeaseStore {
    /** The limit of open watches for each connection. A test that needs more has forgotten to close them. */
    static final int WATCHES_MAX = 10_000;

    private static final StoreGuarantees GUARANTEES =
            new StoreGuarantees("the in-memory store", StoreGuarantees.Expiry.STORE, 100, 1, true, true);

    private final RealTimeKeyspace keyspace;
    private final boolean isFirstConnection;
    private final Set<Request<?>> underWay = ConcurrentHashMap.newKeySet();
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    InMemoryStore() {
        this(new RealTimeKeyspace(), true);
    }

    private InMemoryStore(RealTimeKeyspace keyspace, boolean isFirstConnection) {
        this.isFirstConnection = isFirstConnection;
        this.keyspace = keyspace;
    }

    /** Opens another connection to the same keys and leases. */
    public InMemoryStore connect() {
        return new InMemoryStore(keyspace, false);
    }

    /** Makes the store violate its contract in the given way, to verify that a test detects the fault. */
    public void plant(PlantedStoreFault fault) {
        keyspace.plant(fault);
    }

    @Override
    public StoreGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        RequestLimits.requireKey(key);
        return ask(() -> keyspace.keys().read(key, keyspace.nowNanos()));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        RequestLimits.requirePrefix(prefix);
        RequestLimits.requireLimit(limit);
        return ask(() -> keyspace.keys().list(prefix, limit, keyspace.nowNanos()));
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        RequestLimits.requireWrite(key, expectedVersion, value);
        return ask(() -> keyspace.compareAndSet(key, expectedVersion, value, leaseId));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        RequestLimits.requireKey(key);
        return ask(() -> keyspace.keys().delete(key, creation, keyspace.nowNanos()));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        RequestLimits.requireTtl(ttlMillis, GUARANTEES);
        return ask(() -> keyspace.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return ask(() -> keyspace.keys().renew(leaseId, 0, keyspace.nowNanos()));
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return this.<Optional<Void>>ask(() -> {
                    keyspace.keys().revoke(leaseId, keyspace.nowNanos());
                    return Optional.empty();
                })
                .thenAccept(done -> {});
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        RequestLimits.requirePrefix(prefix);
        if (closed) {
            return Watch.NONE;
        }
        if (watches.size() >= WATCHES_MAX) {
            throw new StoreException(WATCHES_MAX + " watches are open on an in-memory store: close some");
        }
        RealTimeKeyspace.Watcher watcher = new RealTimeKeyspace.Watcher(prefix, changed);
        keyspace.add(watcher);
        Watch watch = new Watch() {
            @Override
            public void close() {
                watcher.close();
                keyspace.remove(watcher);
                watches.remove(this);
            }
        };
        watches.add(watch);
        if (closed) {
            watch.close();
        }
        return watch;
    }

    private <A> CompletionStage<A> ask(Supplier<A> effect) {
        Request<A> request = new Request<>(effect);
        underWay.add(request);
        if (closed) {
            fail(request);
        } else {
            keyspace.execute(() -> take(request));
        }
        return request.answer;
    }

    private <A> void take(Request<A> request) {
        if (closed || request.answer.isDone()) {
            return;
        }
        try {
            A value = request.effect.get();
            underWay.remove(request);
            request.answer.complete(value);
        } catch (StoreException refused) {
            underWay.remove(request);
            request.answer.completeExceptionally(refused);
        }
    }

    private void fail(Request<?> request) {
        underWay.remove(request);
        request.answer.completeExceptionally(
                new StoreException("this connection to the in-memory store is closed: connect again"));
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        if (isFirstConnection) {
            keyspace.identity.close();
        }
        watches.forEach(Watch::close);
        underWay.forEach(this::fail);
    }

    private static final class Request<A> {
        final Supplier<A> effect;
        final CompletableFuture<A> answer = new CompletableFuture<>();

        Request(Supplier<A> effect) {
            this.effect = effect;
        }
    }
}

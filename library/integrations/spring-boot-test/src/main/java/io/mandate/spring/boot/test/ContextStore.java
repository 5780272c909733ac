package io.mandate.spring.boot.test;

import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The in-memory store of one test application context: a view, under a key prefix of its own, of a store that all
 * contexts of the JVM share. The contexts' elections are thus independent, but their fencing tokens come from one
 * counter. So a guarded database that several contexts share accepts each newer term. Thread-safe.
 */
final class ContextStore implements LeaseStore {
    private static final InMemoryStore SHARED = SimulatedStore.inMemory();
    private static final AtomicLong CONTEXTS = new AtomicLong();

    private final LeaseStore shared = SHARED.connect();
    private final String directory;

    ContextStore() {
        this(CONTEXTS.incrementAndGet() + "/");
    }

    private ContextStore(String directory) {
        this.directory = directory;
    }

    /** Returns another connection to the keys of this context. */
    ContextStore connect() {
        return new ContextStore(directory);
    }

    private String stored(String key) {
        return key.startsWith(KeyLayout.movePrefix()) ? key : directory + key;
    }

    private Entry shown(Entry entry) {
        String key = entry.key().startsWith(directory) ? entry.key().substring(directory.length()) : entry.key();
        return new Entry(key, entry.value(), entry.version(), entry.creation(), entry.leaseId());
    }

    private CasResult shown(CasResult result) {
        if (result instanceof CasResult.Written written) {
            return new CasResult.Written(shown(written.entry()));
        }
        return result instanceof CasResult.Refused refused && refused.present() != null
                ? new CasResult.Refused(shown(refused.present()))
                : result;
    }

    @Override
    public StoreGuarantees guarantees() {
        return shared.guarantees();
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return shared.read(stored(key)).thenApply(found -> found.map(this::shown));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return shared.list(stored(prefix), limit)
                .thenApply(found -> found.stream().map(this::shown).toList());
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return shared.compareAndSet(stored(key), expectedVersion, value, leaseId)
                .thenApply(this::shown);
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return shared.delete(stored(key), creation);
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return shared.grant(ttlMillis);
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return shared.renew(leaseId);
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return shared.revoke(leaseId);
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        return shared.watch(stored(prefix), changed);
    }

    @Override
    public boolean isClosed() {
        return shared.isClosed();
    }

    @Override
    public void close() {
        shared.close();
    }
}

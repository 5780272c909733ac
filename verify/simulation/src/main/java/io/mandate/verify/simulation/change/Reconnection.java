package io.mandate.verify.simulation.change;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import io.mandate.testkit.SimulatedConnection;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The connection of a process to a {@link RestorableStore}. It breaks when the store is rolled back, and is made again.
 */
final class Reconnection implements LeaseStore {
    private final VirtualScheduler process;
    /** The open watches, by what opens them. */
    private final Map<Supplier<Watch>, Watch> watches = new LinkedHashMap<>();

    private SimulatedConnection present;
    private long lastLease;

    Reconnection(VirtualScheduler process, SimulatedStore store) {
        this.process = process;
        this.present = store.client(process);
    }

    void switchTo(SimulatedStore store) {
        if (!present.isClosed()) {
            present.close();
            present = store.client(process);
            watches.replaceAll((open, broken) -> open.get());
        }
    }

    void partition(Duration duration) {
        present.partition(duration);
    }

    /** The largest id of a lease that this process was told. */
    long lastLease() {
        return lastLease;
    }

    @Override
    public StoreGuarantees guarantees() {
        return present.guarantees();
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return present.read(key);
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return present.list(prefix, limit);
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return present.compareAndSet(key, expectedVersion, value, leaseId);
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return present.delete(key, creation);
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return present.grant(ttlMillis).thenApply(granted -> {
            lastLease = Math.max(lastLease, granted.leaseId());
            return granted;
        });
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return present.renew(leaseId);
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return present.revoke(leaseId);
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        Supplier<Watch> open = () -> present.watch(prefix, changed);
        watches.put(open, open.get());
        return () -> Optional.ofNullable(watches.remove(open)).ifPresent(Watch::close);
    }

    @Override
    public boolean isClosed() {
        return present.isClosed();
    }

    @Override
    public void close() {
        present.close();
    }
}

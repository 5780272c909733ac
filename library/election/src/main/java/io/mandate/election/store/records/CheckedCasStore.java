package io.mandate.election.store.records;

import io.mandate.election.internal.stores.requests.AdapterCall;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.Watch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Wraps an adapter and enforces the contract of {@link CasStore}: an exception that the adapter throws becomes a failed
 * stage. Thread-safe.
 */
final class CheckedCasStore implements CasStore {
    private final CasStore adapter;
    private final CasGuarantees guarantees;

    CheckedCasStore(CasStore adapter) {
        this.adapter = adapter;
        this.guarantees = adapter.guarantees();
    }

    @Override
    public CasGuarantees guarantees() {
        return guarantees;
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return AdapterCall.ask(adapter, "read", () -> adapter.read(name), Objects::nonNull);
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return AdapterCall.ask(
                adapter,
                "readAll",
                () -> adapter.readAll(names),
                answers -> answers != null
                        && answers.size() == names.size()
                        && answers.stream().allMatch(Objects::nonNull));
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        return AdapterCall.ask(
                adapter,
                "compareAndSet",
                () -> adapter.compareAndSet(name, expectedVersion, content, summary),
                Objects::nonNull);
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return AdapterCall.ask(adapter, "existing", () -> adapter.existing(prefix), Objects::nonNull);
    }

    @Override
    public boolean checksWitness() {
        return adapter.checksWitness();
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary, Witness precondition) {
        return AdapterCall.ask(
                adapter,
                "compareAndSet",
                () -> adapter.compareAndSet(name, expectedVersion, content, summary, precondition),
                Objects::nonNull);
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        return adapter.watch(name, changed);
    }

    @Override
    public LeaseBinding keepConnection(long ttlMillis, ConnectionListener listener) {
        return adapter.keepConnection(ttlMillis, listener);
    }

    @Override
    public CompletionStage<Set<String>> closedAmong(Set<String> connections) {
        return AdapterCall.ask(adapter, "closedAmong", () -> adapter.closedAmong(connections), Objects::nonNull);
    }

    @Override
    public void close() {
        adapter.close();
    }
}

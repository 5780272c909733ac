package io.mandate.election.store.records;

import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Records in memory that answer at once, and between whose requests another client can act. */
class MemoryRecords extends InMemoryCasStore {
    private Runnable beforeNextWrite = () -> {};
    private Consumer<String> beforeReads = name -> {};
    private CompletableFuture<Void> nextWrite = CompletableFuture.completedFuture(null);

    MemoryRecords() {
        super(Runnable::run);
    }

    private MemoryRecords(MemoryRecords other) {
        super(other);
    }

    @Override
    public MemoryRecords connect() {
        return new MemoryRecords(this);
    }

    /** Runs an action of another client between the next read and the write that follows. */
    void beforeNextWrite(Runnable interference) {
        beforeNextWrite = interference;
    }

    /** Lets the next write take effect only when a future completes. */
    void delayNextWrite(CompletableFuture<Void> until) {
        nextWrite = until;
    }

    /** Runs an action of another client before each read; it receives the name of the record. */
    void beforeReads(Consumer<String> interference) {
        beforeReads = interference;
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        beforeReads.accept(name);
        return super.read(name);
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        names.forEach(beforeReads);
        return super.readAll(names);
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        Runnable interference = beforeNextWrite;
        beforeNextWrite = () -> {};
        interference.run();
        CompletableFuture<Void> due = nextWrite;
        nextWrite = CompletableFuture.completedFuture(null);
        return due.thenCompose(now -> super.compareAndSet(name, expectedVersion, content, summary));
    }
}

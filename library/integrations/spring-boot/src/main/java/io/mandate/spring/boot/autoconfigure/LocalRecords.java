package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The in-memory store that is used with {@code mandate.enabled=false}, so that locks still exclude the threads of this
 * process. Its fencing tokens start small at each start, so they do not make guards refuse the tokens of a real store
 * later. Thread-safe.
 */
final class LocalRecords implements CasStore {
    private final Map<String, VersionedRecord> records = new HashMap<>();
    private long writes;

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of("the memory of this process (mandate.enabled=false)", true);
    }

    @Override
    public synchronized CompletionStage<VersionedRecord> read(String name) {
        return CompletableFuture.completedStage(records.getOrDefault(name, VersionedRecord.ABSENT));
    }

    @Override
    public synchronized CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        if (!records.getOrDefault(name, VersionedRecord.ABSENT).version().equals(expectedVersion)) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        String version = Long.toString(++writes);
        records.put(name, new VersionedRecord(content, version));
        return CompletableFuture.completedStage(Optional.of(version));
    }

    @Override
    public void close() {}
}

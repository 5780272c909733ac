package io.mandate.verify.simulation.change;

import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Gives records the epochs that {@link CasStore} demands of a store that can lose writes, as PostgreSQL has them. */
record RecordsInEpochs(CasStore records, LongSupplier epoch) implements CasStore {
    @Override
    public CasGuarantees guarantees() {
        return records.guarantees();
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        long asked = epoch.getAsLong();
        return records.read(name)
                .thenApply(found -> new VersionedRecord(
                        found.content(), found.isAbsent() ? "" : asked + ":" + found.version(), asked));
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        String prefix = epoch.getAsLong() + ":";
        if (!expectedVersion.isEmpty() && !expectedVersion.startsWith(prefix)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String expected = expectedVersion.substring(expectedVersion.indexOf(':') + 1);
        return records.compareAndSet(name, expected, content, summary)
                .thenApply(written -> written.map(version -> prefix + version));
    }

    @Override
    public void close() {
        records.close();
    }
}

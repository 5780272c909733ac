package io.mandate.verify.simulation.partition;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The content of a store at one moment, as a store that can be read: the library's own code can then read what it would
 * have found at that moment.
 */
final class SnapshotStore extends ForwardingStore {
    private final List<Entry> entries;

    /** @param guaranteed the store whose guarantees this one reports; it is not read */
    SnapshotStore(LeaseStore guaranteed, List<Entry> entries) {
        super(guaranteed);
        this.entries = List.copyOf(entries);
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return CompletableFuture.completedStage(
                entries.stream().filter(entry -> entry.key().equals(key)).findFirst());
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        List<Entry> found = entries.stream()
                .filter(entry -> entry.key().startsWith(prefix))
                .limit(limit)
                .toList();
        return CompletableFuture.completedStage(new ArrayList<>(found));
    }
}

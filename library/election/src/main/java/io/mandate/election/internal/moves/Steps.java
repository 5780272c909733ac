package io.mandate.election.internal.moves;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Helpers for composing the asynchronous store operations of a move: in sequence, in parallel, or after a pause. */
final class Steps {
    private Steps() {}

    /** Takes one step for each item, one after the other. */
    static <T> CompletionStage<Void> forEach(Collection<T> items, Function<T, CompletionStage<?>> step) {
        CompletionStage<Void> all = none();
        for (T item : items) {
            all = all.thenCompose(before -> step.apply(item).thenRun(() -> {}));
        }
        return all;
    }

    /** Takes one step for each item, all at once. */
    static <T> CompletionStage<Void> forAll(Collection<T> items, Function<T, CompletionStage<?>> step) {
        return CompletableFuture.allOf(items.stream()
                .map(item -> step.apply(item).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    static CompletionStage<Void> pause(Scheduler loop, long nanos) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        loop.execute(() -> loop.schedule(nanos, () -> passed.complete(null)));
        return passed;
    }

    /** Replaces an entry that was read, or creates the key. Fails if another client has written it since. */
    static CompletionStage<Void> replace(LeaseStore store, String key, Optional<Entry> read, String value) {
        if (read.map(Entry::value).equals(Optional.of(value))) {
            return none();
        }
        return store.compareAndSet(key, read.map(Entry::version).orElse(0L), value, 0)
                .thenAccept(result -> {
                    if (!(result instanceof CasResult.Written)) {
                        throw new StoreException("another client has changed " + key + " during the move");
                    }
                });
    }

    static CompletionStage<Void> none() {
        return CompletableFuture.allOf();
    }
}

package io.mandate.election.internal.stores.requests;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A type of store operation (read, list, compare-and-set or delete), with its single and its bulk call. Two requests
 * can share a {@link Batch} only if their kinds are equal.
 *
 * @param <Q> a request
 * @param <A> its answer
 */
sealed interface RequestKind<Q, A> {
    CompletionStage<A> alone(LeaseStore store, Q request);

    CompletionStage<List<A>> together(LeaseStore store, List<Q> requests);

    String key(Q request);

    /** Whether the operation writes. A batch of writes must not contain two keys of the same directory. */
    boolean writes();

    default int bytes(Q request) {
        return key(request).length();
    }

    record Reads() implements RequestKind<String, Optional<Entry>> {
        @Override
        public CompletionStage<Optional<Entry>> alone(LeaseStore store, String key) {
            return store.read(key);
        }

        @Override
        public CompletionStage<List<Optional<Entry>>> together(LeaseStore store, List<String> keys) {
            return store.readAll(keys);
        }

        @Override
        public String key(String key) {
            return key;
        }

        @Override
        public boolean writes() {
            return false;
        }
    }

    record Lists(int limit) implements RequestKind<String, List<Entry>> {
        @Override
        public CompletionStage<List<Entry>> alone(LeaseStore store, String prefix) {
            return store.list(prefix, limit);
        }

        @Override
        public CompletionStage<List<List<Entry>>> together(LeaseStore store, List<String> prefixes) {
            return store.listAll(prefixes, limit);
        }

        @Override
        public String key(String prefix) {
            return prefix;
        }

        @Override
        public boolean writes() {
            return false;
        }
    }

    record Changes(long leaseId) implements RequestKind<ConditionalPut, CasResult> {
        @Override
        public CompletionStage<CasResult> alone(LeaseStore store, ConditionalPut change) {
            return store.compareAndSet(change.key(), change.expectedVersion(), change.value(), leaseId);
        }

        @Override
        public CompletionStage<List<CasResult>> together(LeaseStore store, List<ConditionalPut> changes) {
            return store.compareAndSetAll(changes, leaseId);
        }

        @Override
        public String key(ConditionalPut change) {
            return change.key();
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public int bytes(ConditionalPut change) {
            return change.key().length() + change.value().getBytes(StandardCharsets.UTF_8).length;
        }
    }

    record Removals() implements RequestKind<ConditionalDelete, Boolean> {
        @Override
        public CompletionStage<Boolean> alone(LeaseStore store, ConditionalDelete removal) {
            return store.delete(removal.key(), removal.creation());
        }

        @Override
        public CompletionStage<List<Boolean>> together(LeaseStore store, List<ConditionalDelete> removals) {
            return store.deleteAll(removals);
        }

        @Override
        public String key(ConditionalDelete removal) {
            return removal.key();
        }

        @Override
        public boolean writes() {
            return true;
        }
    }
}

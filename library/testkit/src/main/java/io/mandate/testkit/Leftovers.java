package io.mandate.testkit;

import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the keys and leases that a conformance test creates in a store, and removes them after the test. Thread-safe.
 */
final class Leftovers {
    /** Waits for a response, with the test's timeout. */
    interface Waiting {
        <A> A get(CompletionStage<A> answer);
    }

    private static final Set<String> MAKING = Set.of("compareAndSet", "compareAndSetAll", "grant");

    /** The keys to delete. They are taken from the requests, because a write that reports a failure may take effect. */
    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    /**
     * A future for each request that may create a key or lease. The clean-up waits for them, because a test may end
     * before the responses arrive or their callbacks run.
     */
    private final List<CompletableFuture<Optional<LeaseGrant>>> requests = new ArrayList<>();

    private boolean isRemoving;

    /**
     * Wraps a store so that the keys and leases created through it are recorded. Once {@link #remove} has begun, the
     * wrapper refuses to create more.
     */
    LeaseStore remembering(LeaseStore store) {
        return (LeaseStore) Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(), new Class<?>[] {LeaseStore.class}, (proxy, method, arguments) -> {
                    try {
                        return MAKING.contains(method.getName())
                                ? make(store, method, arguments)
                                : method.invoke(store, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    private CompletionStage<?> make(LeaseStore store, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        CompletableFuture<Optional<LeaseGrant>> ended = new CompletableFuture<>();
        if (!admit(ended)) {
            return CompletableFuture.failedFuture(new StoreException("the test has ended"));
        }
        if (arguments[0] instanceof String key) {
            remember(key);
        } else if (arguments[0] instanceof List<?> puts) {
            puts.forEach(put -> remember(((ConditionalPut) put).key()));
        }
        try {
            CompletionStage<?> answer = (CompletionStage<?>) method.invoke(store, arguments);
            answer.whenComplete((made, failure) ->
                    ended.complete(made instanceof LeaseGrant lease ? Optional.of(lease) : Optional.empty()));
            return answer;
        } catch (InvocationTargetException | RuntimeException refused) {
            ended.complete(Optional.empty());
            throw refused;
        }
    }

    private synchronized boolean admit(CompletableFuture<Optional<LeaseGrant>> request) {
        return !isRemoving && requests.add(request);
    }

    private synchronized List<CompletableFuture<Optional<LeaseGrant>>> lastRequests() {
        isRemoving = true;
        return List.copyOf(requests);
    }

    private void remember(String key) {
        try {
            RequestLimits.requireKey(key);
            keys.add(key);
        } catch (IllegalArgumentException refused) {
            // Do not record an invalid key. The test expects the store to refuse it, and the store would refuse its
            // deletion too.
        }
    }

    void remove(LeaseStore store, Waiting waiting) {
        for (CompletableFuture<Optional<LeaseGrant>> request : lastRequests()) {
            waiting.get(request).ifPresent(lease -> waiting.get(store.revoke(lease.leaseId())));
        }
        List<String> left = new ArrayList<>(keys);
        for (int from = 0; from < left.size(); from += LeaseStore.BATCH_MAX) {
            List<String> some = left.subList(from, Math.min(left.size(), from + LeaseStore.BATCH_MAX));
            for (Optional<Entry> found : waiting.get(store.readAll(some))) {
                found.ifPresent(entry -> waiting.get(store.delete(entry.key(), entry.creation())));
            }
        }
    }
}

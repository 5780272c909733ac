package io.mandate.testkit;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The keys and leases that a test has made in a store, to be removed after it. Thread-safe. */
final class Leftovers {
    /** Waits for an answer as long as the test does. */
    interface Waiting {
        <A> A get(CompletionStage<A> answer);
    }

    private final Set<String> keys = ConcurrentHashMap.newKeySet();
    private final Set<Long> leases = ConcurrentHashMap.newKeySet();

    /** The same store; what is made through it is remembered. */
    LeaseStore remembering(LeaseStore store) {
        return (LeaseStore) Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(), new Class<?>[] {LeaseStore.class}, (proxy, method, arguments) -> {
                    try {
                        Object answer = method.invoke(store, arguments);
                        if (answer instanceof CompletionStage<?> stage) {
                            stage.thenAccept(this::remember);
                        }
                        return answer;
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    private void remember(Object answer) {
        if (answer instanceof CasResult.Written written) {
            keys.add(written.entry().key());
        } else if (answer instanceof LeaseGrant granted) {
            leases.add(granted.leaseId());
        } else if (answer instanceof List<?> answers) {
            answers.stream().filter(CasResult.Written.class::isInstance).forEach(this::remember);
        }
    }

    void remove(LeaseStore store, Waiting waiting) {
        leases.forEach(leaseId -> waiting.get(store.revoke(leaseId)));
        List<String> left = new ArrayList<>(keys);
        for (int from = 0; from < left.size(); from += LeaseStore.BATCH_MAX) {
            List<String> some = left.subList(from, Math.min(left.size(), from + LeaseStore.BATCH_MAX));
            for (Optional<Entry> found : waiting.get(store.readAll(some))) {
                found.ifPresent(entry -> waiting.get(store.delete(entry.key(), entry.creation())));
            }
        }
    }
}

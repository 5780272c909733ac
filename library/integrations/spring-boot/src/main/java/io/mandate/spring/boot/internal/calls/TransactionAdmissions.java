package io.mandate.spring.boot.internal.calls;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The locks and leaderships ({@link Admission}s) that calls have obtained within one Spring transaction. The
 * transaction keeps them until it completes, so that an orderly release follows the commit of the calls' writes. A term
 * can still be lost earlier, which {@link #requireHeld} checks before the commit. Thread-safe.
 */
public final class TransactionAdmissions {
    /** Maps each shared admission to the transaction's own share of it. */
    private final Map<SharedAdmission, Admission> kept = new LinkedHashMap<>();

    private final Map<Object, SharedAdmission> latest = new HashMap<>();

    /** For each lock, a future that completes when all calls that are queued so far have finished or given up. */
    private final Map<Object, CompletableFuture<Void>> queues = new ConcurrentHashMap<>();

    private boolean completed;

    synchronized void keep(SharedAdmission shared) {
        if (!completed && !kept.containsKey(shared)) {
            shared.enter().ifPresent(own -> kept.put(shared, own));
            latest.put(shared.key(), shared);
        }
    }

    public synchronized boolean has(Object key) {
        return latest.containsKey(key);
    }

    /** Returns a share of the admission kept under this key, or empty if there is none or its term has ended. */
    synchronized Optional<Admission> again(Object key) {
        return Optional.ofNullable(latest.get(key))
                .filter(shared -> !shared.term().remaining().isZero())
                .flatMap(SharedAdmission::enter);
    }

    /**
     * Queues a call for a lock.
     *
     * @param left completes when this call has released its admission or given up
     * @return a future that completes when all earlier calls have released their admissions or given up
     */
    CompletableFuture<Void> queue(Object key, CompletableFuture<Void> left) {
        CompletableFuture<Void> last = new CompletableFuture<>();
        CompletableFuture<Void> before = queues.put(key, last);
        CompletableFuture<Void> earlierCalls = before == null ? CompletableFuture.completedFuture(null) : before;
        earlierCalls.runAfterBoth(left, () -> {
            queues.remove(key, last);
            last.complete(null);
        });
        return earlierCalls.copy();
    }

    /** Releases the transaction's share of the latest admission with this key, without waiting for the commit. */
    public synchronized void release(Object key) {
        Optional.ofNullable(latest.remove(key)).map(kept::remove).ifPresent(Admission::leave);
    }

    /** Called before the commit; throws if a term was lost. */
    synchronized void requireHeld() {
        kept.keySet().forEach(SharedAdmission::requireHeld);
    }

    synchronized boolean isCompleted() {
        return completed;
    }

    /** Marks the transaction as completed, and releases its shares of all admissions. It is idempotent. */
    CompletableFuture<Void> complete() {
        List<Admission> shares;
        synchronized (this) {
            completed = true;
            shares = List.copyOf(kept.values());
            kept.clear();
            latest.clear();
        }
        return CompletableFuture.allOf(shares.stream().map(Admission::leave).toArray(CompletableFuture<?>[]::new));
    }
}

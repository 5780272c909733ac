package io.mandate.election.internal.stores.requests;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tracks a store client's requests in flight, in order to limit their number and to fail them when the client is
 * closed. Thread-safe.
 */
public final class PendingAnswers {
    /** The limit of requests in flight. It is reached only if the store answers more slowly than it is asked. */
    private static final int REQUESTS_MAX = 10_000;

    /** A pending answer. Instances are compared by identity. */
    private static final class Owed<A> {
        final CompletableFuture<A> answer = new CompletableFuture<>();
    }

    private final String store;
    private final Set<Owed<?>> owed = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public PendingAnswers(String store) {
        this.store = store;
    }

    public <A> CompletableFuture<A> track(Supplier<CompletionStage<A>> request) {
        if (owed.size() >= REQUESTS_MAX) {
            return CompletableFuture.failedFuture(
                    new StoreException(REQUESTS_MAX + " requests to " + store + " are under way: wait for some"));
        }
        return trackWithoutLimit(request);
    }

    /**
     * Tracks a request that keeps a lease alive. The limit does not apply, because such requests are few and other
     * requests must not crowd them out.
     */
    public <A> CompletableFuture<A> trackWithoutLimit(Supplier<CompletionStage<A>> request) {
        Owed<A> mine = new Owed<>();
        owed.add(mine);
        if (closed) {
            fail(mine);
            return mine.answer;
        }
        request.get().whenComplete((value, failure) -> {
            owed.remove(mine);
            if (failure == null) {
                mine.answer.complete(value);
            } else {
                mine.answer.completeExceptionally(Causes.unwrap(failure));
            }
        });
        return mine.answer;
    }

    private void fail(Owed<?> mine) {
        owed.remove(mine);
        mine.answer.completeExceptionally(
                new StoreException("the connection to " + store + " is closed: open another one"));
    }

    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        owed.forEach(this::fail);
    }
}

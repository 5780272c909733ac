package io.mandate.store.etcd;

import io.grpc.StatusRuntimeException;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import java.util.concurrent.CompletableFuture;

/** Turns the failures of requests into a {@link StoreException} that names the store. Immutable. */
final class StoreFailures {
    private final String store;
    private final long timeoutMillis;

    StoreFailures(String store, long timeoutMillis) {
        this.store = store;
        this.timeoutMillis = timeoutMillis;
    }

    <A> CompletableFuture<A> translated(CompletableFuture<A> answer) {
        return answer.exceptionally(failure -> {
            throw translate(failure);
        });
    }

    /** Everything that is not an answer becomes a failure of the store, with the store's own text. */
    StoreException translate(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (cause instanceof StoreException known) {
            return known;
        }
        String words = cause instanceof StatusRuntimeException refused
                ? refused.getStatus().getCode() + ": " + refused.getStatus().getDescription()
                        + Refusals.remedy(refused.getStatus())
                : "no answer within " + timeoutMillis + " ms";
        return new StoreException("the store at " + store + " refused or failed: " + words, cause);
    }
}

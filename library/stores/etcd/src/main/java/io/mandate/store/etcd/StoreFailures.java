package io.mandate.store.etcd;

import io.grpc.StatusRuntimeException;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.util.concurrent.CompletableFuture;

/** Turns the failures of requests into a {@link StoreException} that names the store. Thread-safe. */
final class StoreFailures {
    private final String store;
    private final RequestTimeout timeout;

    StoreFailures(String store, RequestTimeout timeout) {
        this.store = store;
        this.timeout = timeout;
    }

    <A> CompletableFuture<A> translated(CompletableFuture<A> answer) {
        return answer.exceptionally(failure -> {
            throw translate(failure);
        });
    }

    /**
     * Converts a request's failure into a {@link StoreException}, which quotes the server's error text if there is any.
     * A {@link StoreException} is returned as it is.
     */
    StoreException translate(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (cause instanceof StoreException known) {
            return known;
        }
        String words = cause instanceof StatusRuntimeException refused
                ? refused.getStatus().getCode() + ": " + refused.getStatus().getDescription()
                        + Refusals.remedy(refused.getStatus())
                : "no answer within " + timeout.present().toMillis() + " ms";
        return new StoreException("the store at " + store + " refused or failed: " + words, cause);
    }
}

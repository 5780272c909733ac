package io.mandate.server.etcd.recipes;

import io.mandate.server.etcd.call.EtcdErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits how many calls of one kind, such as Lock or Campaign, may wait at once. Such a call can wait for ever, and
 * holds a watcher meanwhile. Thread-safe.
 */
final class WaitingCalls {
    /** The most calls of one kind that may wait. It is a quarter of the watchers that a node may have by default. */
    static final int MAX = 50_000;

    private final int max;
    private final AtomicInteger waiting = new AtomicInteger();

    WaitingCalls(int max) {
        this.max = max;
    }

    /** Counts the call until it completes. Beyond the limit the call is failed, and the result is false. */
    boolean admit(CompletableFuture<?> call) {
        boolean admitted = waiting.incrementAndGet() <= max;
        call.whenComplete((done, failure) -> waiting.decrementAndGet());
        if (!admitted) {
            call.completeExceptionally(EtcdErrors.TOO_MANY_REQUESTS.asRuntimeException());
        }
        return admitted;
    }
}

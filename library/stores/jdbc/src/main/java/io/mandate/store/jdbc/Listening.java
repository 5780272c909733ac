package io.mandate.store.jdbc;

import java.util.concurrent.CompletableFuture;

/** How a store hears of changed records. Only speed depends on it, because records are polled too. Thread-safe. */
interface Listening {
    /** Begins to listen if that has not begun, and returns whether it works already. */
    boolean hears();

    /** Is told of each request of the store. */
    void asked(CompletableFuture<?> request);

    void close();
}

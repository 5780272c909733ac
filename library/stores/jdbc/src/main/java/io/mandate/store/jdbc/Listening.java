package io.mandate.store.jdbc;

import java.util.concurrent.CompletableFuture;

/**
 * A strategy for receiving PostgreSQL's {@code NOTIFY} messages about changed records. Notifications only reduce
 * latency, because records are also polled. Thread-safe.
 */
interface Listening {
    /** Begins to listen if that has not begun, and returns whether it works already. */
    boolean hears();

    /** Is told of each request of the store. */
    void asked(CompletableFuture<?> request);

    void close();
}

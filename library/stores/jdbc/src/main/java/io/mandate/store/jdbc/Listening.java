package io.mandate.store.jdbc;

import java.util.concurrent.CompletableFuture;

/**
 * A strategy for receiving PostgreSQL's {@code NOTIFY} messages about changed records. Notifications only reduce
 * latency, because records are also polled. Thread-safe.
 */
interface Listening {
    /** Starts listening if it has not started yet, and returns whether notifications are already being received. */
    boolean hears();

    /** Called for each request that the store sends for a record, with the future of its result. */
    void asked(CompletableFuture<?> request);

    void close();
}

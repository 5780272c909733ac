package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import java.util.concurrent.CompletableFuture;

/** Supplies a store with its Cassandra session, which is either the application's or the store's own. Thread-safe. */
interface SessionSource extends AutoCloseable {
    /**
     * Returns the session. A source that owns its session opens one, which may take seconds, on the first call and
     * after a failed attempt.
     */
    CompletableFuture<CqlSession> open();

    /** Closes the session if it was opened for the store. */
    @Override
    void close();

    /** Wraps a session of the application. Closing the wrapper leaves that session open. */
    static SessionSource of(CqlSession session) {
        return new SessionSource() {
            @Override
            public CompletableFuture<CqlSession> open() {
                return CompletableFuture.completedFuture(session);
            }

            @Override
            public void close() {}
        };
    }
}

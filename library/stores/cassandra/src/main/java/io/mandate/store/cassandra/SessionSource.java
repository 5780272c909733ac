package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import java.util.concurrent.CompletableFuture;

/** Supplies a store with its Cassandra session, which is either the application's or the store's own. Thread-safe. */
interface SessionSource extends AutoCloseable {
    /** The session. Opens one, which may take seconds, if there is none and the last attempt has failed. */
    CompletableFuture<CqlSession> open();

    /** Closes the session if it was opened for the store. */
    @Override
    void close();

    /** A session of the application, which stays open. */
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

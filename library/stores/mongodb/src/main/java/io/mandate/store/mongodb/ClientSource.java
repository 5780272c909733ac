package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;

/** Where a store gets its client; by default the application's, which it neither replaces nor closes. Thread-safe. */
interface ClientSource extends AutoCloseable {
    /** The client for the next request. */
    MongoClient client();

    /** The server has refused the login or the rights of this client. May block. */
    default void refused(MongoClient client) {}

    @Override
    default void close() {}
}

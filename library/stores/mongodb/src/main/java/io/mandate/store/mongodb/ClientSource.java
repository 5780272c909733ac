package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;

/**
 * Supplies a store with its {@link MongoClient}. The default methods suit the application's client, which the store
 * neither replaces nor closes; {@link OwnClient} does both. Thread-safe.
 */
interface ClientSource extends AutoCloseable {
    /** The client for the next request. */
    MongoClient client();

    /** Reports that the server has refused this client's login or its privileges. May block. */
    default void refused(MongoClient client) {}

    @Override
    default void close() {}
}

package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Elections on a collection of a MongoDB replica set.
 *
 * <pre>{@code
 * try (LeaseStore store = MongoStore.on(client, MongoOptions.of("app"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Writes wait for the journals of a majority, and reads are linearizable, whatever the client's settings are. Leases
 * last a second or more. A server that is in no replica set is refused by the first request.
 */
public final class MongoStore {
    private MongoStore() {}

    /**
     * Opens a store, which may be away.
     *
     * @param client stays open when the store is closed. The store takes up to 17 connections of its pool
     */
    public static LeaseStore on(MongoClient client, MongoOptions options) {
        return new EmulatedLeases(new MongoRecords(() -> client, options));
    }
}

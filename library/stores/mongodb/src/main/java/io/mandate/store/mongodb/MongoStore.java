package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Opens stores that keep elections in a collection of a MongoDB replica set.
 *
 * <pre>{@code
 * try (LeaseStore store = MongoStore.on(client, MongoOptions.of("app"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Writes use a journaled majority write concern and reads are linearizable, regardless of the client's settings. The
 * minimum TTL is one second. On a standalone server, which is not part of a replica set, the first request fails.
 *
 * @apiNote For applications.
 */
public final class MongoStore {
    private MongoStore() {}

    /**
     * Opens a store on the application's client. MongoDB does not have to be reachable yet.
     *
     * @param client the client, which stays open when the store is closed. The store uses up to 17 connections from its
     *     pool
     */
    public static LeaseStore on(MongoClient client, MongoOptions options) {
        return new EmulatedLeases(new MongoRecords(() -> client, options));
    }
}

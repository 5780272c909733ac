package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import io.mandate.election.guard.Guard;
import java.time.Duration;

/**
 * A builder for a {@link MongoGuard}. Only {@link #resource} is required, and {@link #build} validates all settings.
 * This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class MongoGuardBuilder {
    private final MongoClient client;
    private final String database;
    private String resource = "";
    private Duration timeout = GuardOptions.TIMEOUT_DEFAULT;
    private Duration retention = OperationCollection.RETENTION_DEFAULT;

    MongoGuardBuilder(MongoClient client, String database) {
        this.client = client;
        this.database = database;
    }

    /**
     * Sets the name of the protected data, of 1 to 200 characters, which must be the same for all candidates. Writers
     * of one resource exclude each other for the duration of their transactions.
     */
    public MongoGuardBuilder resource(String name) {
        this.resource = name;
        return this;
    }

    /**
     * Sets the timeout, from 100 ms to one hour; the default is 10 s. The timeout applies separately to the wait for
     * earlier writes in this process, the wait for them in the database, the transaction, and the commit. MongoDB
     * itself aborts a transaction after {@code transactionLifetimeLimitSeconds}, which is 60 by default.
     */
    public MongoGuardBuilder timeout(Duration limit) {
        this.timeout = limit;
        return this;
    }

    /**
     * Sets how long the guard remembers an operation and its result, from one second to ten years; the default is 7
     * days. The time is measured on the server's clock. An operation that is repeated after that time may run again.
     */
    public MongoGuardBuilder retention(Duration age) {
        this.retention = age;
        return this;
    }

    /**
     * Returns a new guard, without sending a request to MongoDB.
     *
     * @throws IllegalArgumentException if the resource is missing, or a setting is out of range
     */
    public MongoGuard build() {
        Guard.requireName("name of a resource", resource);
        GuardOptions options = new GuardOptions(database, resource, timeout);
        return new MongoGuard(client, options, GuardCollections.of(client, options, retention, FenceCollection::new));
    }
}

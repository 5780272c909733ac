package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import io.mandate.election.guard.Guard;
import java.time.Duration;

/**
 * Describes a guard. {@link #build} checks every setting; its refusal names the setting, the bounds and a remedy. Not
 * thread-safe.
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
     * The name of what is protected, the same for every candidate: 1 to 200 characters. Writers of one resource exclude
     * one another for the length of their transactions.
     */
    public MongoGuardBuilder resource(String name) {
        this.resource = name;
        return this;
    }

    /**
     * How long a write waits for those before it, in the process and again in the database, and how long its
     * transaction and its commit may take, each: 100 ms to an hour; by default 10 s. MongoDB itself ends a transaction
     * after {@code transactionLifetimeLimitSeconds}, by default 60.
     */
    public MongoGuardBuilder timeout(Duration limit) {
        this.timeout = limit;
        return this;
    }

    /**
     * How long the result of an operation is kept, by the server's clock: a second to ten years; by default 7 days. An
     * operation that is repeated later may be done again.
     */
    public MongoGuardBuilder retention(Duration age) {
        this.retention = age;
        return this;
    }

    /**
     * Makes the guard, without a request.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds
     */
    public MongoGuard build() {
        Guard.requireName("name of a resource", resource);
        GuardOptions options = new GuardOptions(database, resource, timeout);
        return new MongoGuard(client, options, GuardCollections.of(client, options, retention, FenceCollection::new));
    }
}

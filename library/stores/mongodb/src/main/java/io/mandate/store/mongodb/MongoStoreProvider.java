package io.mandate.store.mongodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import io.mandate.election.store.records.EmulatedLeases;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Opens stores by MongoDB's connection strings, such as {@code mongodb://db1,db2/app?replicaSet=rs} and
 * {@code mongodb+srv://cluster.example.com/app}. The path names the database, and after a dot it may name the
 * collection. An address without a login takes it from {@code MANDATE_MONGODB_USER} and
 * {@code MANDATE_MONGODB_PASSWORD}, or from the files that the same variables with {@code _FILE} name. These are read
 * again when the server refuses the login.
 */
public final class MongoStoreProvider implements StoreProvider {
    private final Map<String, String> environment;

    /** For {@link java.util.ServiceLoader}. */
    public MongoStoreProvider() {
        this(System.getenv());
    }

    MongoStoreProvider(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public List<String> schemes() {
        return List.of("mongodb", "mongodb+srv");
    }

    @Override
    public String example() {
        return Address.EXAMPLE;
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        return new EmulatedLeases(records(address, timeout));
    }

    MongoRecords records(String address, Duration timeout) {
        Address parsed = Address.parse(address, timeout, environment, null);
        return new MongoRecords(new OwnClient(parsed::settings), parsed.options());
    }
}

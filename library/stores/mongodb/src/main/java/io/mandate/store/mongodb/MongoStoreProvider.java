package io.mandate.store.mongodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import io.mandate.election.store.records.EmulatedLeases;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Opens a {@link MongoStore} from a MongoDB connection string, such as {@code mongodb://db1,db2/app?replicaSet=rs} or
 * {@code mongodb+srv://cluster.example.com/app}. The path names the database, optionally followed by a dot and the
 * collection.
 *
 * <p>If the address has no credentials, they are read from the environment variables {@code MANDATE_MONGODB_USER} and
 * {@code MANDATE_MONGODB_PASSWORD}, or from the files that the same variables with the suffix {@code _FILE} name. The
 * files are read again when the server refuses the login.
 *
 * @apiNote For integrations.
 */
public final class MongoStoreProvider implements StoreProvider {
    private final Map<String, String> environment;

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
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

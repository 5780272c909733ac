package io.mandate.spring.boot.autoconfigure;

import com.mongodb.client.MongoClient;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.store.mongodb.MongoOptions;
import io.mandate.store.mongodb.MongoStore;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Opens a store on the application's {@code MongoClient} bean. It is a separate class because the MongoDB driver and
 * adapter are optional dependencies.
 */
final class ApplicationMongoStore {
    private ApplicationMongoStore() {}

    static LeaseStore open(ConfigurableListableBeanFactory beans, String database, StoreProperties properties) {
        MongoOptions options =
                new MongoOptions(database, properties.mongodb().collection(), properties.timeout(), false);
        MongoClient client = beans.getBeanProvider(MongoClient.class).getIfUnique();
        if (client == null) {
            throw new MandateConfigurationException(
                    "mandate.store.mongodb.database is set, and there is no single or primary MongoClient of the"
                            + " synchronous driver.",
                    "Define one, or set mandate.store.url to the address of the replica set instead.");
        }
        for (String name : beans.getBeanNamesForType(MongoClient.class, false, false)) {
            beans.registerDependentBean(name, "mandateStore"); // so that it is closed later
        }
        return MongoStore.on(client, options);
    }
}

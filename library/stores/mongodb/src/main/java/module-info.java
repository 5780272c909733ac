/**
 * Elections on MongoDB, and guards for its data: {@link io.mandate.store.mongodb.MongoStore} and
 * {@link io.mandate.store.mongodb.MongoGuard} are where to begin.
 */
// Warnings are suppressed because the driver has no module descriptors. Its automatic module names are stable.
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module io.mandate.store.mongodb {
    requires transitive io.mandate.election;
    requires transitive org.mongodb.bson;
    requires transitive org.mongodb.driver.core;
    requires transitive org.mongodb.driver.sync.client;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.mandate.store.mongodb;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.mongodb.MongoStoreProvider;
}

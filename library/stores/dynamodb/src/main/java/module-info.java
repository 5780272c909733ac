/** Elections on Amazon DynamoDB: {@link io.mandate.store.dynamodb.DynamoDbStore} is where to begin. */
// Warnings are suppressed because the SDK has no module descriptors. Its automatic module names are stable.
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module io.mandate.store.dynamodb {
    requires transitive io.mandate.election;
    requires transitive software.amazon.awssdk.services.dynamodb;
    requires io.mandate.store.aws;
    requires software.amazon.awssdk.regions;
    requires static transitive org.jspecify;

    exports io.mandate.store.dynamodb;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.dynamodb.DynamoDbStoreProvider;
}

/** Elections on Azure Blob Storage: {@link io.mandate.store.azure.AzureBlobStore} is where to begin. */
module io.mandate.store.azure {
    requires transitive io.mandate.election;
    requires io.mandate.store.support;
    requires java.net.http;
    requires static transitive org.jspecify;

    exports io.mandate.store.azure;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.azure.AzureBlobStoreProvider;
}

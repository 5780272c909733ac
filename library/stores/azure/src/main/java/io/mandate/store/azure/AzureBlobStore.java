package io.mandate.store.azure;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Opens stores that keep elections in a container of Azure Blob Storage.
 *
 * <pre>{@code
 * try (LeaseStore store = AzureBlobStore.connect(AzureBlobOptions.of("account", "elections"));
 *         Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(10)).join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>The minimum TTL is two seconds. The store does not use Azure's blob leases, because those last at least 15 seconds
 * and provide no increasing number for a fencing token.
 *
 * @apiNote For applications.
 */
public final class AzureBlobStore {
    private AzureBlobStore() {}

    /**
     * Opens a store on the container that the options name. The store connects at its first request, not in this
     * method.
     *
     * @throws IllegalArgumentException if the credential is a token or a managed identity, and the endpoint uses plain
     *     HTTP
     */
    public static LeaseStore connect(AzureBlobOptions options) {
        return new EmulatedLeases(new BlobRecords(options));
    }
}

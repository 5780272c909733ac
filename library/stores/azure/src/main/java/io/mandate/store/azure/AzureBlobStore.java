package io.mandate.store.azure;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Elections on a container of Azure Blob Storage.
 *
 * <pre>{@code
 * try (LeaseStore store = AzureBlobStore.connect(AzureBlobOptions.of("account", "elections"));
 *         Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(10)).join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Leases last two seconds or more. They are not the leases of blobs, which last 15 seconds or more and have no
 * number that grows.
 */
public final class AzureBlobStore {
    private AzureBlobStore() {}

    /**
     * Opens a store. Does not connect: the first request does.
     *
     * @throws IllegalArgumentException if the credential is a token or a managed identity, and the endpoint is plain
     *     HTTP
     */
    public static LeaseStore connect(AzureBlobOptions options) {
        return new EmulatedLeases(new BlobRecords(options));
    }
}

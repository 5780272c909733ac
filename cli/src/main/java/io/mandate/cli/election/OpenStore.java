package io.mandate.cli.election;

import io.mandate.election.store.LeaseStore;

/**
 * A connected store.
 *
 * @param addresses the store's address in the form of {@code --store}; it may contain a password
 */
record OpenStore(LeaseStore store, String addresses) implements AutoCloseable {
    @Override
    public void close() {
        store.close();
    }
}

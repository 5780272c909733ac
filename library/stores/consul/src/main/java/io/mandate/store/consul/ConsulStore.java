package io.mandate.store.consul;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.net.URI;

/**
 * The election library's store on the key-value store of Consul, from version 1.8 on.
 *
 * <pre>{@code
 * try (LeaseStore store = ConsulStore.connect(URI.create("http://localhost:8500"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Leases last a second or more. They are no sessions of Consul, whose TTL is ten seconds or more, and which end
 * after twice that time.
 */
public final class ConsulStore {
    private ConsulStore() {}

    /** As {@link #connect(ConsulOptions)}, with the defaults. */
    public static LeaseStore connect(URI agent) {
        return connect(ConsulOptions.of(agent));
    }

    /** Opens a store, and does not wait for the agent: requests fail until it answers. */
    public static LeaseStore connect(ConsulOptions options) {
        return new EmulatedLeases(new ConsulRecords(options));
    }
}

package io.mandate.store.consul;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.net.URI;

/**
 * Opens stores that keep elections in the key-value store of Consul 1.7 or later.
 *
 * <pre>{@code
 * try (LeaseStore store = ConsulStore.connect(URI.create("http://localhost:8500"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>The minimum TTL is one second. The store does not use Consul's sessions, because their TTL is at least ten seconds
 * and they expire only after twice their TTL.
 *
 * @apiNote For applications.
 */
public final class ConsulStore {
    private ConsulStore() {}

    /** Opens a store on an agent with the {@linkplain ConsulOptions#of default options}. */
    public static LeaseStore connect(URI agent) {
        return connect(ConsulOptions.of(agent));
    }

    /**
     * Opens a store with the given options. This method does not wait for the agent; requests fail until the agent
     * answers.
     */
    public static LeaseStore connect(ConsulOptions options) {
        return new EmulatedLeases(new ConsulRecords(options));
    }
}

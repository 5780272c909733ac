package io.mandate.store.zookeeper;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * The election library's store on a ZooKeeper ensemble of version 3.5 or newer.
 *
 * <pre>{@code
 * try (LeaseStore store = ZooKeeperStore.connect("zk1:2181,zk2:2181,zk3:2181/app");
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Leases last a second or more. They do not depend on ZooKeeper's sessions: a lost connection or an expired session
 * ends no term.
 */
public final class ZooKeeperStore {
    private ZooKeeperStore() {}

    /** As {@link #connect(ZooKeeperOptions)}, with the defaults. */
    public static LeaseStore connect(String servers) {
        return connect(ZooKeeperOptions.of(servers));
    }

    /**
     * Opens a store, and does not wait for a server: requests fail until there is one. Closing the store ends its
     * session and its threads, and waits for that as long as for a request.
     */
    public static LeaseStore connect(ZooKeeperOptions options) {
        return new EmulatedLeases(new ZooKeeperRecords(options));
    }
}

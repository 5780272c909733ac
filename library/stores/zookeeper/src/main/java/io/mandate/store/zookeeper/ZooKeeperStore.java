package io.mandate.store.zookeeper;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Opens stores that keep elections in an ensemble of ZooKeeper 3.5 or later.
 *
 * <pre>{@code
 * try (LeaseStore store = ZooKeeperStore.connect("zk1:2181,zk2:2181,zk3:2181/app");
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>The minimum TTL is one second. Leases do not depend on ZooKeeper's sessions, so a lost connection or an expired
 * session does not by itself end a term.
 *
 * @apiNote For applications.
 */
public final class ZooKeeperStore {
    private ZooKeeperStore() {}

    /** Opens a store on a connect string with the {@linkplain ZooKeeperOptions#of default options}. */
    public static LeaseStore connect(String servers) {
        return connect(ZooKeeperOptions.of(servers));
    }

    /**
     * Opens a store with the given options. This method does not wait for a server; requests fail until one is
     * reachable. Closing the store ends its session and threads, and waits for that for at most one request timeout.
     */
    public static LeaseStore connect(ZooKeeperOptions options) {
        return new EmulatedLeases(new ZooKeeperRecords(options));
    }
}

package io.mandate.store.etcd;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import java.time.Duration;
import java.util.List;

/**
 * Opens an {@link EtcdStore} on Mandate or etcd from an address such as {@code etcd://a:2379,b:2379}, or with
 * {@code etcds://} for TLS. {@link EtcdOptions#ofAddress} lists the parameters. In a cluster with several Raft groups,
 * the store uses group 0; see {@link EtcdStore#connectFor} for the others.
 *
 * @apiNote For integrations.
 */
public final class EtcdStoreProvider implements StoreProvider {
    @Override
    public List<String> schemes() {
        return List.of("etcd", "etcds");
    }

    @Override
    public String example() {
        return "etcd://host:2379,host:2379";
    }

    /** Opens a store, and waits until a member answers, as {@link EtcdStore#connect(EtcdOptions)} does. */
    @Override
    public LeaseStore open(String address, Duration timeout) {
        return EtcdStore.connect(EtcdOptions.ofAddress(address).withRequestTimeout(timeout));
    }
}

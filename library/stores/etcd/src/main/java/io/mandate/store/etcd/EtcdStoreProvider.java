package io.mandate.store.etcd;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import java.time.Duration;
import java.util.List;

/**
 * Opens Mandate and etcd by addresses such as {@code etcd://a:2379,b:2379}, or {@code etcds://} with TLS;
 * {@link EtcdOptions#ofAddress} has the parameters. In a store with several groups it uses the first: see
 * {@link EtcdStore#connectFor}.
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

    /** Waits for the first member that answers, as {@link EtcdStore#connect(EtcdOptions)} does. */
    @Override
    public LeaseStore open(String address, Duration timeout) {
        return EtcdStore.connect(EtcdOptions.ofAddress(address).withRequestTimeout(timeout));
    }
}

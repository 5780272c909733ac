package io.mandate.store.kubernetes;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * The election library's store on the API server of a Kubernetes cluster: nothing has to be installed. The service
 * account needs the verbs get, create, update and watch for Leases in its namespace.
 *
 * <pre>{@code
 * try (LeaseStore store = KubernetesStore.inCluster();
 *         Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(10)).join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Opening a store sends no request. A request that fails names the remedy, such as the role to create.
 */
public final class KubernetesStore {
    private KubernetesStore() {}

    /**
     * The cluster and the namespace of the pod that this process runs in.
     *
     * @throws IllegalStateException as {@link KubernetesOptions#inCluster}
     */
    public static LeaseStore inCluster() {
        return connect(KubernetesOptions.inCluster());
    }

    /** Any cluster, or other options than the defaults. */
    public static LeaseStore connect(KubernetesOptions options) {
        return new EmulatedLeases(new LeaseObjects(options));
    }
}

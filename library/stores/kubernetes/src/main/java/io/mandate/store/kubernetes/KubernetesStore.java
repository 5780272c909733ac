package io.mandate.store.kubernetes;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;

/**
 * Opens stores that keep elections in Lease objects of a Kubernetes cluster. Nothing has to be installed in the
 * cluster. The service account needs the verbs get, create, update and watch on Leases in its namespace. With the verb
 * list, a move of locks reads only the Leases that exist.
 *
 * <pre>{@code
 * try (LeaseStore store = KubernetesStore.inCluster();
 *         Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(10)).join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Opening a store sends no request. If a request fails, its message names the remedy, such as the role to create.
 *
 * @apiNote For applications.
 */
public final class KubernetesStore {
    private KubernetesStore() {}

    /**
     * Opens a store in the cluster and namespace of the pod in which this process runs.
     *
     * @throws IllegalStateException if this process does not run in a pod, or has no service account
     */
    public static LeaseStore inCluster() {
        return connect(KubernetesOptions.inCluster());
    }

    /** Opens a store on the API server and namespace that the options name. */
    public static LeaseStore connect(KubernetesOptions options) {
        return new EmulatedLeases(new LeaseObjects(options));
    }
}

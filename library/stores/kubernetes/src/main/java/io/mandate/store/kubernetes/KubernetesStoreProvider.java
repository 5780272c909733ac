package io.mandate.store.kubernetes;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreProvider;
import java.time.Duration;
import java.util.List;

/**
 * Opens the API server of a cluster by {@code kubernetes:namespace}, or {@code kubernetes:} for the present namespace.
 * In a pod, that is the pod's cluster; elsewhere, the one that {@code kubectl} uses.
 */
public final class KubernetesStoreProvider implements StoreProvider {
    @Override
    public List<String> schemes() {
        return List.of("kubernetes");
    }

    @Override
    public String example() {
        return "kubernetes:namespace";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        KubernetesOptions options = present().withTimeout(timeout);
        String namespace = address.substring(address.indexOf(':') + 1);
        return KubernetesStore.connect(namespace.isEmpty() ? options : options.withNamespace(namespace));
    }

    private static KubernetesOptions present() {
        try {
            return Pod.CURRENT.exists() ? KubernetesOptions.inCluster() : KubernetesOptions.kubeconfig();
        } catch (IllegalStateException unknown) {
            throw new StoreException("no Kubernetes cluster is known here: " + unknown.getMessage(), unknown);
        }
    }
}

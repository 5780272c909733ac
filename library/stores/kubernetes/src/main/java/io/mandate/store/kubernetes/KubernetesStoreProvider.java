package io.mandate.store.kubernetes;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreProvider;
import java.time.Duration;
import java.util.List;

/**
 * Opens a {@link KubernetesStore} from the address {@code kubernetes:namespace}, or from {@code kubernetes:} for the
 * current namespace. In a pod without the variable {@code KUBECONFIG}, the store uses the pod's cluster. Otherwise it
 * uses the current context of {@code kubectl}.
 *
 * @apiNote For integrations.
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
        KubernetesOptions options = present(Kubectl.CURRENT, Pod.CURRENT).withTimeout(timeout);
        String namespace = address.substring(address.indexOf(':') + 1);
        return KubernetesStore.connect(namespace.isEmpty() ? options : options.withNamespace(namespace));
    }

    static KubernetesOptions present(Kubectl kubectl, Pod pod) {
        try {
            return pod.exists() && !kubectl.isDirected() ? pod.options() : KubeconfigSource.options(kubectl, "", pod);
        } catch (IllegalStateException unknown) {
            throw new StoreException("no Kubernetes cluster is known here: " + unknown.getMessage(), unknown);
        }
    }
}

package io.mandate.store.kubernetes;

import io.mandate.election.spi.retry.LogText;
import io.mandate.store.support.RenewedCredential.Issued;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies credentials from a kubeconfig, and reads the file again when it changes, for example after a new login. It
 * keeps the context and server that it started with, because an election must not move to another cluster when the user
 * switches kubectl's context. Thread-safe.
 */
final class KubeconfigSource implements Supplier<Issued<Access>> {
    private static final Logger LOG = LoggerFactory.getLogger(KubeconfigSource.class);

    private final Kubectl kubectl;
    private final TlsContexts contexts = new TlsContexts();
    private List<String> contents;
    private List<String> ignored = List.of();
    private Kubeconfig config;

    private KubeconfigSource(Kubectl kubectl, String context) {
        this.kubectl = kubectl;
        this.contents = kubectl.contents();
        this.config = new Kubeconfig(kubectl, kubectl.view(context));
    }

    /**
     * Returns the options for a context. It waits for kubectl, and for the plugin if there is one.
     *
     * @param context the context's name, or an empty string for the current context
     * @param pod supplies the namespace if the context has none
     * @throws IllegalStateException if the kubeconfig cannot be used
     */
    static KubernetesOptions options(Kubectl kubectl, String context, Pod pod) {
        try {
            return new KubeconfigSource(kubectl, context).open(pod);
        } catch (IllegalArgumentException unusable) {
            throw new IllegalStateException("the kubeconfig cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private KubernetesOptions open(Pod pod) {
        String namespace = config.namespace().isEmpty() ? pod.namespace().orElse("default") : config.namespace();
        KubernetesOptions plain = KubernetesOptions.of(config.server(), namespace);
        // Load the files now, so that a mistake in them is reported immediately.
        if (config.runsPlugin()) {
            Certificates.of(config.ca(), "", "");
        } else {
            config.issue(contexts);
        }
        return plain.withLogin(Login.to(plain.server(), this, config.runsPlugin()));
    }

    @Override
    public synchronized Issued<Access> get() {
        List<String> present = kubectl.contents();
        // Keep the last configuration if the files are gone, because a kubeconfig that was needed only at startup may
        // have been removed.
        if (!present.isEmpty() && !present.equals(contents)) {
            try {
                config = reread();
                contents = present;
            } catch (IllegalStateException unusable) {
                if (!present.equals(ignored)) {
                    LOG.warn("kubeconfig-ignored cause=\"{}\"", LogText.escaped(unusable.getMessage()));
                }
                ignored = present;
            }
        }
        return config.issue(contexts);
    }

    private Kubeconfig reread() {
        Kubeconfig changed = new Kubeconfig(kubectl, kubectl.view(config.context()));
        if (!changed.server().equals(config.server())) {
            throw new IllegalStateException("the context '" + config.context() + "' now has the server "
                    + changed.server() + ", not " + config.server() + ": open the store again to use it");
        }
        return changed;
    }
}

package io.mandate.store.kubernetes;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.RenewedCredential.Issued;
import io.mandate.text.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the in-cluster configuration of a pod: the API server's address from environment variables, and the token, CA
 * certificate and namespace from the service account's files.
 *
 * @param account the directory with the files of the service account
 */
record Pod(Map<String, String> environment, Path account) {
    /** The size limit of a service account's files, the same as for any certificate file. */
    private static final int FILE_BYTES_MAX = 16 << 20;

    private static final String HOST = "KUBERNETES_SERVICE_HOST";

    static final Pod CURRENT = new Pod(System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));

    boolean exists() {
        return !environment.getOrDefault(HOST, "").isEmpty();
    }

    /**
     * Returns the options for this pod's cluster, namespace and service account.
     *
     * @throws IllegalStateException if an environment variable or a file of the service account is missing
     */
    KubernetesOptions options() {
        String host = environment.get(HOST);
        String port = environment.get("KUBERNETES_SERVICE_PORT");
        if (host == null || port == null) {
            throw new IllegalStateException("this process does not run in a pod: KUBERNETES_SERVICE_HOST and"
                    + " KUBERNETES_SERVICE_PORT are not set; use KubernetesOptions.kubeconfig(), or of(…)");
        }
        TlsContexts contexts = new TlsContexts();
        // Read the files now, so that a pod that lacks them fails immediately.
        access(contexts);
        KubernetesOptions plain = KubernetesOptions.of(
                "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port,
                read(account.resolve("namespace")));
        return plain.withLogin(Login.to(plain.server(), () -> Issued.of(access(contexts)), false));
    }

    /**
     * Returns the pod's namespace, which kubectl uses for a context that names no namespace. Returns empty unless this
     * process runs in a pod with a service account.
     */
    Optional<String> namespace() {
        if (!exists() || !Files.isRegularFile(account.resolve("token"))) {
            return Optional.empty();
        }
        String named = environment.getOrDefault("POD_NAMESPACE", "");
        return Optional.of(named.isEmpty() ? read(account.resolve("namespace")) : named);
    }

    private Access access(TlsContexts contexts) {
        String token = BearerToken.checked(read(account.resolve("token")));
        return new Access(token, contexts.of(read(account.resolve("ca.crt")), "", "", ""));
    }

    /** Reads a file of the service account. The kubelet replaces these files when the token or the CA changes. */
    private static String read(Path file) {
        try {
            String text = TextFile.read(file, FILE_BYTES_MAX).strip();
            if (text.isEmpty()) {
                throw new IllegalStateException(file + " of this pod's service account is empty: start the pod again");
            }
            return text;
        } catch (IllegalArgumentException missing) {
            throw new IllegalStateException(
                    "this pod has no service account, because " + missing.getMessage()
                            + "; see that its automountServiceAccountToken is not false",
                    missing);
        }
    }
}

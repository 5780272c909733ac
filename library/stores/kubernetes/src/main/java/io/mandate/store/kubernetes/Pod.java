package io.mandate.store.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * What Kubernetes tells each container about its cluster.
 *
 * @param account the directory with the files of the service account
 */
record Pod(Map<String, String> environment, Path account) {
    private static final String HOST = "KUBERNETES_SERVICE_HOST";

    static final Pod CURRENT = new Pod(System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));

    boolean exists() {
        return environment.containsKey(HOST);
    }

    /** @throws IllegalStateException if something is missing */
    KubernetesOptions options() {
        String host = environment.get(HOST);
        String port = environment.get("KUBERNETES_SERVICE_PORT");
        if (host == null || port == null) {
            throw new IllegalStateException("this process does not run in a pod: KUBERNETES_SERVICE_HOST and"
                    + " KUBERNETES_SERVICE_PORT are not set; use KubernetesOptions.kubeconfig(), or of(…)");
        }
        Path token = account.resolve("token");
        read(token);
        return KubernetesOptions.of(
                        "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port,
                        read(account.resolve("namespace")))
                .withAuthority(read(account.resolve("ca.crt")))
                .withToken(() -> read(token));
    }

    /** The kubelet replaces these files when a token or the authority changes. */
    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException missing) {
            throw new IllegalStateException(
                    "this pod has no service account, because " + file + " cannot be read: see that its"
                            + " automountServiceAccountToken is not false",
                    missing);
        }
    }
}

package io.mandate.store.kubernetes;

import io.mandate.fixtures.ExternalTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;

/** A directory with a kubeconfig and its files. Nothing of the host's is used, nor of a pod that the tests run in. */
record Kubeconfigs(Path directory) {
    static final String PLUGIN = "exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: ./plugin";

    /** Writes the file {@code config}, with the members of its cluster and its user in YAML. */
    Path write(String cluster, String user) throws IOException {
        return file("config", """
                current-context: test
                clusters: [{name: test, cluster: {%s}}]
                users: [{name: test, user: {%s}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
                """.formatted(cluster, user));
    }

    Path file(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, content);
    }

    void script(String name, String commands) throws IOException {
        Files.setPosixFilePermissions(
                file(name, "#!/bin/sh\n" + commands + "\n"), PosixFilePermissions.fromString("rwx------"));
    }

    /** Writes a plugin that prints the status in the file {@code status}, and keeps what it was asked. */
    void plugin(String status) throws IOException {
        file("status", status);
        script("plugin", """
                echo "$KUBERNETES_EXEC_INFO" >>"$0.asked"
                printf '{"apiVersion":"client.authentication.k8s.io/v1beta1","kind":"ExecCredential","status":%s}' \\
                  "$(cat "$(dirname "$0")/status")"
                """);
    }

    Kubectl kubectl() {
        return kubectl(directory.resolve("config").toString());
    }

    Kubectl kubectl(String variable) {
        return new Kubectl(
                ExternalTool.KUBECTL.path().toString(),
                Map.of("KUBECONFIG", variable, "HOME", directory.toString(), "KUBERNETES_SERVICE_HOST", ""));
    }

    KubernetesOptions options() {
        return options(kubectl());
    }

    KubernetesOptions options(Kubectl kubectl) {
        return KubeconfigSource.options(kubectl, "", new Pod(Map.of(), directory))
                .withTimeout(Duration.ofSeconds(60));
    }
}

package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import io.mandate.tls.Pem;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Runs the credential plugin ({@code exec}) that a kubeconfig names, such as those of EKS, GKE and Teleport, and parses
 * the token or certificate that it prints. The protocol is "Client Authentication (v1)" in the Kubernetes reference.
 * Immutable.
 */
final class Plugin {
    /** The name of the entry in a cluster's {@code extensions} that holds the configuration for the plugin. */
    private static final String EXTENSION = "client.authentication.k8s.io/exec";

    private static final List<String> CLUSTER_INFO =
            List.of("server", "tls-server-name", "proxy-url", "disable-compression");

    private final Json exec;
    private final Json cluster;
    private final String program;

    /**
     * Creates the plugin from the kubeconfig's {@code exec} and {@code cluster} settings, without running it.
     *
     * @param file resolves a path that appears in the user's entry
     */
    Plugin(Json exec, Json cluster, Function<String, Path> file) {
        this.exec = exec;
        this.cluster = cluster;
        String command = exec.text("command");
        if (command.isEmpty()) {
            throw new IllegalStateException("the kubeconfig has exec without a command: name the plugin's program");
        }
        // A bare name is searched on the PATH.
        this.program = command.contains(File.separator) ? file.apply(command).toString() : command;
    }

    /**
     * Runs the plugin and waits for its result.
     *
     * @param ca the cluster's CA certificates in PEM, or an empty string
     * @throws IllegalStateException if it fails, or prints no credential
     */
    UserSecrets run(String ca) {
        List<String> command = new ArrayList<>(List.of(program));
        exec.get("args").elements().forEach(argument -> command.add(argument.text()));
        Map<String, String> environment = new HashMap<>();
        exec.get("env").elements().forEach(entry -> environment.put(entry.text("name"), entry.text("value")));
        environment.put("KUBERNETES_EXEC_INFO", request(ca));
        String remedy = "install it, and put a bare name on the PATH of this process. " + exec.text("installHint");
        try {
            return secrets(Command.run(command, environment, remedy.strip()).get("status"));
        } catch (IllegalStateException failed) {
            if (exec.text("interactiveMode").equals("Always")) {
                throw new IllegalStateException(
                        failed.getMessage() + " (its interactiveMode is Always, but it gets no terminal here)", failed);
            }
            throw failed;
        }
    }

    private String request(String ca) {
        Map<String, Object> spec = new HashMap<>(Map.of("interactive", Json.parse("false")));
        if (exec.text("provideClusterInfo").equals("true")) {
            spec.put("cluster", clusterInfo(ca));
        }
        return Json.write(Map.of("apiVersion", exec.text("apiVersion"), "kind", "ExecCredential", "spec", spec));
    }

    private Map<String, Object> clusterInfo(String ca) {
        Map<String, Object> info = new HashMap<>();
        CLUSTER_INFO.stream().filter(cluster::has).forEach(name -> info.put(name, cluster.get(name)));
        if (!ca.isEmpty()) {
            info.put(
                    "certificate-authority-data",
                    Base64.getEncoder().encodeToString(ca.getBytes(StandardCharsets.UTF_8)));
        }
        cluster.get("extensions").elements().stream()
                .filter(extension -> extension.text("name").equals(EXTENSION))
                .forEach(extension -> info.put("config", extension.get("extension")));
        return info;
    }

    private UserSecrets secrets(Json status) {
        String token = status.text("token");
        String certificate = status.text("clientCertificateData");
        String key = status.text("clientKeyData");
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalStateException(
                    program + " has printed only one of clientCertificateData and clientKeyData: both are needed");
        }
        if (token.isEmpty() && certificate.isEmpty()) {
            throw new IllegalStateException(program + " has printed no token and no certificate in its status");
        }
        Instant announced = announcedEnd(status.text("expirationTimestamp"));
        Instant certified = certifiedEnd(certificate);
        return new UserSecrets(token, certificate, key, certified.isBefore(announced) ? certified : announced);
    }

    private Instant announcedEnd(String time) {
        try {
            return time.isEmpty() ? Instant.MAX : OffsetDateTime.parse(time).toInstant();
        } catch (DateTimeParseException malformed) {
            throw new IllegalStateException(
                    program + " has printed the expirationTimestamp '" + time
                            + "', which is no time such as 2030-01-31T12:00:00Z",
                    malformed);
        }
    }

    private Instant certifiedEnd(String certificate) {
        try {
            return certificate.isEmpty()
                    ? Instant.MAX
                    : Pem.certificates(certificate).getFirst().getNotAfter().toInstant();
        } catch (GeneralSecurityException malformed) {
            throw new IllegalStateException(
                    program + " has printed clientCertificateData that cannot be used: " + malformed.getMessage(),
                    malformed);
        }
    }
}

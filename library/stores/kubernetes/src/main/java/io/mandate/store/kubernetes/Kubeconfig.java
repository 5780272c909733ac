package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * A cluster that kubectl knows. kubectl itself reads its configuration, because the rules are its own: which files
 * there are, how they are merged, and where their certificates are.
 */
final class Kubeconfig {
    private static final List<String> VIEW =
            List.of("config", "view", "--raw", "--minify", "--flatten", "--output=json");

    /** Settings that would change whom this client trusts, or whom the server takes it for. */
    private static final List<String> CLUSTER_UNSUPPORTED =
            List.of("insecure-skip-tls-verify", "tls-server-name", "proxy-url");

    private static final List<String> USER_UNSUPPORTED = List.of("tokenFile", "username", "auth-provider", "as");

    private final Json cluster;
    private final Json user;
    private final String namespace;

    /** @param config with one cluster, one user and one context */
    Kubeconfig(Json config) {
        this.cluster = config.get("clusters", "0", "cluster");
        this.user = config.get("users", "0", "user");
        this.namespace = config.text("contexts", "0", "context", "namespace");
        requireNone(cluster, CLUSTER_UNSUPPORTED);
        requireNone(user, USER_UNSUPPORTED);
    }

    private static void requireNone(Json object, List<String> names) {
        for (String name : names) {
            if (object.get(name) != Json.ABSENT) {
                throw new IllegalStateException("the kubeconfig has the setting " + name
                        + ", which is not supported here: run kubectl proxy, and use its address");
            }
        }
    }

    /**
     * Asks kubectl.
     *
     * @param arguments further ones, such as the context
     */
    static Kubeconfig read(String kubectl, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(kubectl));
        command.addAll(VIEW);
        command.addAll(arguments);
        return new Kubeconfig(Command.run(command, Map.of()));
    }

    KubernetesOptions options() {
        Json plugin = user.get("exec");
        KubernetesOptions options = KubernetesOptions.of(
                        cluster.text("server"), namespace.isEmpty() ? "default" : namespace)
                .withToken(plugin == Json.ABSENT ? () -> user.text("token") : new ExecToken(plugin));
        String authority = decode(cluster, "certificate-authority-data");
        String certificate = decode(user, "client-certificate-data");
        if (!certificate.isEmpty()) {
            return options.withAuthority(authority, certificate, decode(user, "client-key-data"));
        }
        return authority.isEmpty() ? options : options.withAuthority(authority);
    }

    private static String decode(Json object, String name) {
        return new String(Base64.getDecoder().decode(object.text(name)), StandardCharsets.US_ASCII);
    }
}

package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A token from a credential plugin: a program that a kubeconfig names, such as those of EKS and GKE
 * ({@code client.authentication.k8s.io}). Confined to one thread at a time.
 */
final class ExecToken implements Supplier<String> {
    /** The program is asked for another token so long before the last one expires. */
    private static final Duration EARLY = Duration.ofMinutes(2);

    /** The server may refuse a token before it expires. */
    private static final Duration KEPT_MAX = Duration.ofMinutes(10);

    private final List<String> command = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private String token = "";
    private Instant keptUntil = Instant.MIN;

    /** @param exec as in the kubeconfig */
    ExecToken(Json exec) {
        command.add(exec.text("command"));
        exec.get("args").elements().forEach(argument -> command.add(argument.text()));
        exec.get("env").elements().forEach(entry -> environment.put(entry.text("name"), entry.text("value")));
        environment.put(
                "KUBERNETES_EXEC_INFO",
                Json.write(Map.of("apiVersion", exec.text("apiVersion"), "kind", "ExecCredential", "spec", Map.of())));
    }

    @Override
    public String get() {
        Instant now = Instant.now();
        if (now.isBefore(keptUntil)) {
            return token;
        }
        Json status = Command.run(command, environment).get("status");
        token = status.text("token");
        if (token.isEmpty()) {
            throw new IllegalStateException(
                    command.get(0) + " has printed no token; certificates are not supported here");
        }
        String expires = status.text("expirationTimestamp");
        Instant latest = now.plus(KEPT_MAX);
        Instant early = expires.isEmpty() ? latest : Instant.parse(expires).minus(EARLY);
        keptUntil = early.isBefore(latest) ? early : latest;
        return token;
    }
}

package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Converts the {@code as} settings of a kubeconfig's user into {@code Impersonate-*} HTTP headers (see "User
 * impersonation" in the Kubernetes manual).
 */
final class Impersonation {
    private Impersonation() {}

    /** @throws IllegalStateException if the settings cannot be sent */
    static List<Map.Entry<String, String>> headers(Json user) {
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        if (user.has("as")) {
            headers.add(header("Impersonate-User", "as", user.get("as")));
        }
        if (user.has("as-uid")) {
            headers.add(header("Impersonate-Uid", "as-uid", user.get("as-uid")));
        }
        for (Json group : user.get("as-groups").elements()) {
            headers.add(header("Impersonate-Group", "as-groups", group));
        }
        for (String key : user.get("as-user-extra").names()) {
            String escaped = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
            for (Json value : user.get("as-user-extra", key).elements()) {
                headers.add(header("Impersonate-Extra-" + escaped, "as-user-extra", value));
            }
        }
        if (!headers.isEmpty() && !user.has("as")) {
            throw new IllegalStateException("the kubeconfig has as-uid, as-groups or as-user-extra without the setting"
                    + " as: name the user to act as");
        }
        return List.copyOf(headers);
    }

    /**
     * Returns a header, and rejects a value outside printable ASCII. Java's client would send a question mark for such
     * a character, and so name another user.
     */
    private static Map.Entry<String, String> header(String name, String setting, Json value) {
        if (!value.text().matches("[ -~]*")) {
            throw new IllegalStateException("the kubeconfig's " + setting + " '" + value.text()
                    + "' has characters outside printable ASCII, which Java cannot send: " + Kubeconfig.DETOUR);
        }
        return Map.entry(name, value.text());
    }
}

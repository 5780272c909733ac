package io.mandate.store.kubernetes;

import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.store.support.Json;
import java.util.Map;

/** What a scripted server answers in the place of an API server. */
final class ApiAnswers {
    private ApiAnswers() {}

    /** A refusal as API servers write it. */
    static String refusal(String reason, String kind, String message) {
        return Json.write(
                Map.of("kind", "Status", "reason", reason, "message", message, "details", Map.of("kind", kind)));
    }

    /** A Lease with one annotation. */
    static String lease(String created, String annotation, String content) {
        return Json.write(Map.of(
                "kind",
                "Lease",
                "metadata",
                Map.of(
                        "uid",
                        "b6dd",
                        "resourceVersion",
                        "83",
                        "creationTimestamp",
                        created,
                        "annotations",
                        Map.of(annotation, content))));
    }

    /** Returns the options of a client of this server. */
    static KubernetesOptions optionsFor(ScriptedServer server) {
        return KubernetesOptions.of(server.url(), "apps");
    }
}

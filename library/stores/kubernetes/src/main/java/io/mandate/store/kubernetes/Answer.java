package io.mandate.store.kubernetes;

import io.mandate.store.support.BusyStatus;
import io.mandate.store.support.Json;
import java.net.http.HttpResponse;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP response from the Kubernetes API server, or from a proxy in front of it, with its parsed JSON body. For an
 * error response, it also builds a message with the remedy.
 */
final class Answer {
    static final int OK = 200;
    static final int CREATED = 201;
    static final int UNAUTHORIZED = 401;
    static final int TOO_MANY_REQUESTS = 429;

    private static final int TEXT_CHARS_MAX = 200;

    private static final Pattern NOT_PERMITTED = Pattern.compile("User \"(.+?)\" cannot .* resource \"leases\"");

    private final HttpResponse<String> response;
    private final Json object;

    Answer(HttpResponse<String> response) {
        this.response = response;
        this.object = parse(response.body());
    }

    private static Json parse(String body) {
        try {
            return Json.parse(body);
        } catch (IllegalArgumentException notOfAnApiServer) {
            return Json.ABSENT;
        }
    }

    int status() {
        return response.statusCode();
    }

    /** Returns the JSON body, which is empty if the response is not JSON. */
    Json object() {
        return object;
    }

    /**
     * Whether the server has refused a request about a Lease for this reason. The HTTP status is not enough, because a
     * proxy can answer 404, and so does the server if the namespace is missing.
     */
    boolean refuses(String reason) {
        return object.text("reason").equals(reason)
                && object.text("details", "kind").equals("leases");
    }

    /** Returns when the response was sent, by the server's clock, or {@link Instant#EPOCH} if it has no valid date. */
    Instant date() {
        try {
            return response.headers()
                    .firstValue("Date")
                    .map(date -> Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date)))
                    .orElse(Instant.EPOCH);
        } catch (DateTimeException changedByProxy) {
            return Instant.EPOCH;
        }
    }

    /** Returns the error and its remedy, as the end of a sentence that begins with the name of the server. */
    String problem(String namespace) {
        String message = object.text("message");
        if (message.isEmpty()) {
            String text = response.body().strip();
            String shown = text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
            return BusyStatus.remedy(status())
                    .map(remedy -> " refused or failed (" + (status() + " " + shown).strip() + "): " + remedy)
                    .orElse(" answered " + status() + ", but not as an API server does: see whether the address is"
                            + " right, and whether a proxy is between: " + shown);
        }
        return " refused or failed (" + status() + "): " + message + remedy(message, namespace);
    }

    private String remedy(String message, String namespace) {
        Matcher user = NOT_PERMITTED.matcher(message);
        if (status() == UNAUTHORIZED || message.contains("system:anonymous")) {
            return ". Give a token or a certificate that is of this cluster, and has not expired";
        }
        if (message.contains("cannot list resource")) {
            return ". Add the verb list to that user's role";
        }
        if (user.find()) {
            return ". It needs this role: kubectl create role mandate --namespace=" + namespace
                    + " --verb=get,create,update,watch --resource=leases.coordination.k8s.io"
                    + " && kubectl create rolebinding mandate --namespace=" + namespace + " --role=mandate --user="
                    + user.group(1);
        }
        return object.text("details", "kind").equals("namespaces")
                ? ". Create it: kubectl create namespace " + namespace
                : "";
    }
}

package io.mandate.store.azure;

import io.mandate.store.support.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gets access tokens for Azure Storage from the service that gives this process its identity. The environment tells
 * which one that is. A token is used for half of its life. Thread-safe.
 *
 * <p>The protocols are those of Microsoft's pages "How to use managed identities for App Service", "… to acquire an
 * access token" on a virtual machine, and "OAuth 2.0 client credentials flow" with a federated credential.
 */
final class ManagedIdentity implements Supplier<String> {
    private static final String RESOURCE = "https://storage.azure.com/";

    /** The metadata service of a virtual machine has the same address everywhere, and answers in milliseconds. */
    private static final String METADATA_HOST = "http://169.254.169.254";

    /** Outside Azure nobody refuses the connection, and a request must fail before its time is over. */
    private static final Duration CONNECTION_MAX = Duration.ofMillis(500);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final int OK = 200;
    private static final int SHOWN_CHARS_MAX = 200;

    private record Token(String value, long renewalNanos) {}

    private final Map<String, String> environment;
    private @Nullable Token last;

    /** Reads the environment later, when it is asked for a token. */
    ManagedIdentity(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public synchronized String get() {
        Token present = last;
        if (present == null || System.nanoTime() - present.renewalNanos >= 0) {
            present = fetch();
            last = present;
        }
        return present.value;
    }

    private Token fetch() {
        HttpRequest request = request().timeout(ANSWER_MAX).build();
        String body;
        try {
            HttpClient.Builder client = HttpClient.newBuilder();
            if (request.method().equals("GET")) {
                // It is on this host, where no proxy leads.
                client.proxy(HttpClient.Builder.NO_PROXY).connectTimeout(CONNECTION_MAX);
            }
            HttpResponse<String> answer = client.build().send(request, BodyHandlers.ofString());
            body = answer.body();
            if (answer.statusCode() != OK) {
                throw new IllegalStateException(request.uri().getHost() + " gave no access token ("
                        + answer.statusCode() + " " + body.substring(0, Math.min(body.length(), SHOWN_CHARS_MAX))
                        + "): see whether this process has a managed identity, and which one AZURE_CLIENT_ID names");
            }
        } catch (IOException unreachable) {
            throw new IllegalStateException(
                    "no managed identity is found at " + request.uri().getHost() + " (" + unreachable
                            + "): give this process one, or use a key, a signature or a token",
                    unreachable);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", closed);
        }
        Json grant = parse(body);
        String token = grant.text("access_token");
        if (token.isEmpty()) {
            throw new IllegalStateException(request.uri().getHost()
                    + " answered without an access token: see whether this is the address of an identity service");
        }
        long lifeSeconds = seconds(grant.text("expires_in"));
        if (lifeSeconds == 0) {
            lifeSeconds =
                    seconds(grant.text("expires_on")) - TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        }
        return new Token(token, System.nanoTime() + TimeUnit.SECONDS.toNanos(lifeSeconds) / 2);
    }

    private static Json parse(String body) {
        try {
            return Json.parse(body);
        } catch (IllegalArgumentException foreign) {
            return Json.ABSENT;
        }
    }

    /** The services write seconds as numbers or as strings; 0 for anything else. */
    private static long seconds(String text) {
        try {
            return Math.max(0, (long) Double.parseDouble(text));
        } catch (NumberFormatException none) {
            return 0;
        }
    }

    private HttpRequest.Builder request() {
        String client = environment.getOrDefault("AZURE_CLIENT_ID", "");
        String tokenFile = environment.get("AZURE_FEDERATED_TOKEN_FILE");
        if (tokenFile != null) {
            return ofPod(client, tokenFile);
        }
        String chosen = client.isEmpty() ? "" : "&" + form(Map.of("client_id", client));
        String resource = form(Map.of("resource", RESOURCE)) + chosen;
        String metadata = environment.getOrDefault("AZURE_POD_IDENTITY_AUTHORITY_HOST", METADATA_HOST)
                + "/metadata/identity/oauth2/token";
        String endpoint = environment.get("IDENTITY_ENDPOINT");
        String secret = environment.get("IDENTITY_HEADER");
        return endpoint == null || secret == null
                ? HttpRequest.newBuilder(URI.create(metadata + "?api-version=2018-02-01&" + resource))
                        .header("Metadata", "true")
                : HttpRequest.newBuilder(URI.create(endpoint + "?api-version=2019-08-01&" + resource))
                        .header("X-IDENTITY-HEADER", secret);
    }

    /** Exchanges the token of the pod's service account for one of Azure. */
    private HttpRequest.Builder ofPod(String client, String tokenFile) {
        String authority = environment.getOrDefault("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com/");
        String tenant = environment.getOrDefault("AZURE_TENANT_ID", "");
        String assertion;
        try {
            assertion = Files.readString(Path.of(tokenFile)).strip();
        } catch (IOException unreadable) {
            throw new IllegalStateException(
                    "the file " + tokenFile + " that AZURE_FEDERATED_TOKEN_FILE names cannot be read", unreadable);
        }
        return HttpRequest.newBuilder(URI.create(authority.replaceFirst("/*$", "/") + tenant + "/oauth2/v2.0/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form(Map.of(
                        "grant_type",
                        "client_credentials",
                        "client_id",
                        client,
                        "scope",
                        RESOURCE + ".default",
                        "client_assertion_type",
                        "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
                        "client_assertion",
                        assertion))));
    }

    private static String form(Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .map(parameter ->
                        parameter.getKey() + "=" + URLEncoder.encode(parameter.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }
}

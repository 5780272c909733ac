package io.mandate.store.azure;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.BusyStatus;
import io.mandate.store.support.Json;
import io.mandate.store.support.RenewedCredential.Issued;
import io.mandate.text.TextFile;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fetches access tokens for Azure Storage with this process's managed identity. Environment variables select the token
 * service: workload identity in a pod, App Service, or a virtual machine's metadata service. Tokens are not cached
 * here. Thread-safe.
 *
 * <p>The protocols are those of Microsoft's pages "How to use managed identities for App Service", "… to acquire an
 * access token" on a virtual machine, and "OAuth 2.0 client credentials flow" with a federated credential.
 */
final class ManagedIdentity implements Supplier<Issued<String>> {
    /** The size limit of the token file. A real token has a few thousand bytes. */
    private static final int TOKEN_FILE_BYTES_MAX = 1 << 20;

    private static final String RESOURCE = "https://storage.azure.com/";

    /**
     * The address of the Azure metadata service. It is the same on all virtual machines, and answers in milliseconds.
     */
    private static final String METADATA_HOST = "http://169.254.169.254";

    /** A short connect timeout, because outside Azure the metadata address neither accepts nor refuses connections. */
    private static final Duration CONNECTION_MAX = Duration.ofMillis(500);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final int OK = 200;
    private static final int SHOWN_CHARS_MAX = 200;

    /**
     * How long a token is cached at most, because an identity may be removed or get another role long before its token
     * expires.
     */
    private static final Duration KEPT_MAX = Duration.ofHours(1);

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|\\[::1]");

    private final Map<String, String> environment;

    /** Creates the supplier. The environment variables are not examined until a token is requested. */
    ManagedIdentity(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Issued<String> get() {
        Instant asked = Instant.now();
        HttpRequest request = request().build();
        HttpResponse<String> answer = send(request);
        String body = answer.body();
        if (answer.statusCode() != OK) {
            String remedy = BusyStatus.remedy(answer.statusCode())
                    .orElse("see whether this process has a managed identity, and which one AZURE_CLIENT_ID names");
            throw new IllegalStateException(request.uri().getHost() + " gave no access token ("
                    + answer.statusCode() + " " + body.substring(0, Math.min(body.length(), SHOWN_CHARS_MAX))
                    + "): " + remedy);
        }
        Json grant = parse(body);
        String token = BearerToken.checked(grant.text("access_token"));
        if (token.isEmpty()) {
            throw new IllegalStateException(request.uri().getHost()
                    + " answered without an access token: see whether this is the address of an identity service");
        }
        // Use the earlier of the two expiry times. A service that caches tokens counts expires_in from when it obtained
        // the token, which may be hours ago.
        return Stream.concat(
                        seconds(grant.text("expires_on")).map(Instant::ofEpochSecond),
                        seconds(grant.text("expires_in")).map(asked::plusSeconds))
                .min(Instant::compareTo)
                .map(end -> new Issued<>(token, end, KEPT_MAX))
                .orElse(Issued.of(token));
    }

    /** Sends a request with its own timeout, because the Java client's timeout covers only the response headers. */
    private static HttpResponse<String> send(HttpRequest request) {
        HttpClient.Builder client = HttpClient.newBuilder();
        if (request.method().equals("GET")) {
            // Bypass any proxy, because a token service that is asked with GET is local to this host.
            client.proxy(HttpClient.Builder.NO_PROXY).connectTimeout(CONNECTION_MAX);
        }
        String host = request.uri().getHost();
        CompletableFuture<HttpResponse<String>> answer = client.build().sendAsync(request, BodyHandlers.ofString());
        try {
            return answer.get(ANSWER_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException unreachable) {
            Object cause = unreachable.getCause() instanceof HttpConnectTimeoutException
                    ? "no connection within " + CONNECTION_MAX.toMillis() + " ms"
                    : unreachable.getCause();
            throw new IllegalStateException(
                    "no managed identity is found at " + host + " (" + cause
                            + "): give this process one, or use a key, a signature or a token",
                    unreachable);
        } catch (TimeoutException silent) {
            throw new IllegalStateException(
                    host + " gave no access token within " + ANSWER_MAX.toSeconds()
                            + " s: see whether a firewall blocks the request",
                    silent);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for an access token from " + host, closed);
        } finally {
            answer.cancel(true);
        }
    }

    private static Json parse(String body) {
        try {
            return Json.parse(body);
        } catch (IllegalArgumentException foreign) {
            return Json.ABSENT;
        }
    }

    /**
     * Parses a number of seconds, which services send as a JSON number or string. The stream is empty for anything
     * else.
     */
    private static Stream<Long> seconds(String text) {
        return text.matches("[0-9]{1,12}(\\.[0-9]*)?") ? Stream.of((long) Double.parseDouble(text)) : Stream.empty();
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

    /**
     * Builds the request that exchanges the pod's service account token for an Azure token. It reads the file each
     * time, because the kubelet replaces it.
     */
    private HttpRequest.Builder ofPod(String client, String tokenFile) {
        String authority = environment.getOrDefault("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com/");
        String tenant = environment.getOrDefault("AZURE_TENANT_ID", "");
        URI address = URI.create(authority.replaceFirst("/*$", "/") + tenant + "/oauth2/v2.0/token");
        if (!"https".equalsIgnoreCase(address.getScheme())
                && !LOOPBACK.matcher(String.valueOf(address.getHost())).matches()) {
            throw new IllegalStateException("AZURE_AUTHORITY_HOST is '" + authority
                    + "', where anybody could read the pod's token: begin it with https://");
        }
        String assertion;
        try {
            assertion = TextFile.read(Path.of(tokenFile), TOKEN_FILE_BYTES_MAX).strip();
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalStateException(
                    "the file " + tokenFile + " that AZURE_FEDERATED_TOKEN_FILE names cannot be read: check its path"
                            + " and its permissions",
                    unreadable);
        }
        return HttpRequest.newBuilder(address)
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

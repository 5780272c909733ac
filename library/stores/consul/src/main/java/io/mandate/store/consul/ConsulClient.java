package io.mandate.store.consul;

import io.mandate.election.internal.shared.integration.SecretFile;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.store.support.HttpRequests;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to a Consul agent, with the configured ACL token and datacenter. It never retries. Thread-safe.
 */
final class ConsulClient implements AutoCloseable {
    private final ConsulOptions options;
    private final RequestTimeout timeout;
    private final HttpRequests requests;
    /** The URL parameter that selects the datacenter in every request, or an empty string. */
    private final String datacenter;

    private final @Nullable SecretFile tokenFile;

    /**
     * Creates the client.
     *
     * @param store the store's name in messages
     */
    ConsulClient(String store, ConsulOptions options) {
        this.options = options;
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.requests = new HttpRequests(store, "mandate-consul", timeout, options.tls(), ConsulClient::remedy);
        this.datacenter = options.datacenter().isEmpty() ? "" : "&dc=" + options.datacenter();
        Path file = options.tokenFile();
        this.tokenFile = file == null
                ? null
                : new SecretFile(
                        file,
                        "one line with the secret id of an ACL token",
                        lines -> lines.size() == 1
                                && ConsulOptions.isToken(lines.getFirst().strip()));
    }

    RequestTimeout timeout() {
        return timeout;
    }

    private static String remedy(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return "see whether the agent and most of the servers run";
        }
        return failure instanceof SSLException
                ? "see whether the port is for https, and give the certificates of this cluster"
                : "see whether an agent listens there";
    }

    /**
     * Runs a task on a thread of this client; closing the client interrupts it. After closing, the task runs on the
     * calling thread, and its requests fail.
     */
    void start(Runnable task) {
        requests.start(task);
    }

    /**
     * Sends a request, and returns the response whatever its status.
     *
     * @param pathAndQuery the URL's path and query. It must contain a {@code ?}, because the datacenter is appended as
     *     a further parameter
     */
    CompletableFuture<HttpResponse<String>> ask(boolean forLease, String method, String pathAndQuery, String body) {
        return requests.ask(forLease, () -> request(method, pathAndQuery, body));
    }

    /**
     * Like {@link #ask}, but blocks the calling thread, and uses the given timeout.
     *
     * @throws StoreException if there is no response
     */
    HttpResponse<String> askNow(String method, String pathAndQuery, String body, long limitNanos) {
        return requests.askNow(request(method, pathAndQuery, body), Duration.ofNanos(limitNanos));
    }

    private HttpRequest request(String method, String pathAndQuery, String body) {
        return HttpRequest.newBuilder(options.agent().resolve(pathAndQuery + datacenter))
                .method(method, HttpRequests.once(body))
                .header("X-Consul-Token", token())
                .build();
    }

    /**
     * Returns the ACL token. A token file is consulted for each request, and not only after a refusal, because Consul
     * may silently hide keys from a token that has lost its rights.
     */
    private String token() {
        return tokenFile == null
                ? options.token()
                : tokenFile.lines().getFirst().strip();
    }

    boolean isClosed() {
        return requests.isClosed();
    }

    @Override
    public void close() {
        requests.close();
    }
}

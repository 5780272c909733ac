package io.mandate.store.kubernetes;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.store.kubernetes.Credentials.Shown;
import io.mandate.store.support.HttpRequests;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends authenticated HTTP requests to the Kubernetes API server. A request is retried only if the response proves that
 * it had no effect: after status 401 with new credentials, and after status 429. Thread-safe.
 */
final class ApiClient implements AutoCloseable {
    /**
     * The limit of requests in flight, which applies separately to lease requests and to other requests. It is low,
     * because each request uses its own connection to a server that the whole cluster shares.
     */
    private static final int UNDER_WAY_MAX = 16;

    private static final long IDLE_THREAD_SECONDS = 10;

    private final KubernetesOptions options;
    private final RequestTimeout timeout;
    private final Credentials credentials;
    private final Set<Call> owed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger threads = new AtomicInteger();
    /** Runs the requests. It discards tasks after closing, because their futures have already failed. */
    private final ExecutorService executor = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_THREAD_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            this::thread,
            new ThreadPoolExecutor.DiscardPolicy());

    private final RequestSlots slots;
    private final Connections connections;
    private final String server;
    private final String name;
    private volatile boolean closed;

    ApiClient(KubernetesOptions options) {
        this.options = options;
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.server = options.server().toString().replaceFirst("/+$", "");
        this.name = "Kubernetes at " + server + ", namespace " + options.namespace();
        this.slots = new RequestSlots(name, UNDER_WAY_MAX, timeout);
        this.credentials = new Credentials(name, options);
        this.connections = new Connections(this::open);
    }

    RequestTimeout timeout() {
        return timeout;
    }

    private HttpClient open(Access access) {
        // Use HTTP/1.1. With HTTP/2 all requests would share one connection, and Java's client does not notice when
        // that connection is dead.
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(access.tls())
                .executor(executor);
        if (access.proxy() != null) {
            client.proxy(ProxySelector.of(access.proxy()));
        }
        return client.build();
    }

    private Thread thread(Runnable task) {
        Thread thread = new Thread(task, "mandate-kubernetes-" + threads.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }

    /** Returns the name of the store in messages. */
    String name() {
        return name;
    }

    /**
     * Sends a request, and returns the response whatever its status. If there is no response, the stage fails with a
     * {@link StoreException} within the timeout plus the pauses that {@link Throttling} adds.
     *
     * @param forLease whether the request has priority over requests for other records
     * @param path the path relative to the server's address
     * @param body the JSON body, or an empty string for none
     */
    CompletableFuture<Answer> send(boolean forLease, String method, String path, String body) {
        Call call = new Call(forLease, method, path, body, HttpRequests.text(), timeout.present());
        return begin(call, () -> slots.send(forLease, call.answer, () -> executor.execute(call)));
    }

    /**
     * Sends a request whose response is streamed line by line, and completes the stage at the end of the stream.
     *
     * @param limit the time by which the server should have ended the stream; one request timeout later, it fails
     * @param line receives each line of a response with status 200
     */
    CompletableFuture<Void> stream(String path, Duration limit, Consumer<String> line) {
        Call call = new Call(false, "GET", path, "", new LineHandler(line), limit.plus(timeout.present()));
        connections.add(call.answer);
        return begin(call, () -> executor.execute(call)).thenAccept(answer -> {
            if (answer.status() != Answer.OK) {
                throw unexpected(answer);
            }
        });
    }

    /** Returns the exception for an unexpected response. */
    StoreException unexpected(Answer answer) {
        return new StoreException(name + answer.problem(options.namespace()));
    }

    void later(long pauseMillis, Runnable task) {
        CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, executor)
                .execute(task);
    }

    private CompletableFuture<Answer> begin(Call call, Runnable start) {
        owed.add(call);
        if (closed) {
            fail(call);
        } else {
            start.run();
        }
        return call.answer.handle((response, failure) -> {
            owed.remove(call);
            if (failure == null) {
                return new Answer(response);
            }
            HttpClient client = call.client;
            if (failure instanceof TimeoutException && client != null) {
                connections.unanswered(client);
            }
            throw storeException(failure, call.sentWith, call.waitsForCredentials);
        });
    }

    private void fail(Call call) {
        call.answer.completeExceptionally(new StoreException(name + " has been closed here: open another connection"));
    }

    private StoreException storeException(Throwable failure, @Nullable Access sentWith, boolean waitsForCredentials) {
        if (failure instanceof StoreException known) {
            return known;
        }
        String late = " within " + timeout.present().toMillis() + " ms: ";
        if (failure instanceof TimeoutException && waitsForCredentials) {
            return new StoreException(
                    "the source of the credentials for " + name + " has not answered" + late
                            + "see why it is slow, or allow it more time",
                    failure);
        }
        if (failure instanceof TimeoutException) {
            return new StoreException(
                    name + " has not answered" + late + "see whether it is overloaded, or allow it more time"
                            + aboutProxy(sentWith),
                    failure);
        }
        String remedy = failure instanceof SSLException
                ? "give it the certificate of the CA that signed the server's, and use a name that is in the"
                        + " server's certificate"
                : "see whether it runs, and whether this is its address";
        return new StoreException(
                name + " cannot be reached: " + remedy + aboutProxy(sentWith) + " (" + failure + ")", failure);
    }

    private static String aboutProxy(@Nullable Access sentWith) {
        InetSocketAddress proxy = sentWith == null ? null : sentWith.proxy();
        if (proxy != null) {
            return "; see also the proxy " + proxy.getHostString() + ":" + proxy.getPort();
        }
        return System.getenv("HTTPS_PROXY") == null && System.getenv("https_proxy") == null
                ? ""
                : "; Java ignores HTTPS_PROXY, so if the server is behind it, set proxy-url or -Dhttps.proxyHost";
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        owed.forEach(this::fail);
        connections.close();
        executor.shutdown();
    }

    /** A request. Its steps run on threads of this client, because the source of the credentials may block. */
    private final class Call implements Runnable {
        private final HttpRequest.Builder request;
        private final String method;
        private final String body;
        private final BodyHandler<String> handler;
        private final CompletableFuture<HttpResponse<String>> answer = new CompletableFuture<>();
        private final Deadline deadline;
        private final Throttling throttling;
        private volatile @Nullable HttpClient client;
        private volatile @Nullable Access sentWith;
        private volatile boolean waitsForCredentials;
        private boolean refused;

        Call(boolean forLease, String method, String path, String body, BodyHandler<String> handler, Duration limit) {
            this.request = HttpRequest.newBuilder(URI.create(server + path))
                    .setHeader("Content-Type", "application/json")
                    .setHeader("User-Agent", "mandate");
            this.method = method;
            this.body = body;
            this.handler = handler;
            this.deadline = new Deadline(answer, limit);
            this.throttling = new Throttling(forLease, timeout.present());
        }

        @Override
        public void run() {
            step(() -> send(await(credentials::present)));
        }

        private Shown await(Supplier<Shown> source) {
            client = null;
            waitsForCredentials = true;
            Shown shown = source.get();
            waitsForCredentials = false;
            return shown;
        }

        private void step(Runnable step) {
            try {
                if (!answer.isDone()) {
                    step.run();
                }
            } catch (RuntimeException failed) {
                answer.completeExceptionally(failed);
            }
        }

        private void send(Shown shown) {
            if (answer.isDone()) {
                return;
            }
            Access access = shown.joined();
            HttpRequest.Builder signed = request.copy().method(method, HttpRequests.once(body));
            if (!access.token().isEmpty()) {
                signed.setHeader("Authorization", "Bearer " + access.token());
            }
            access.impersonation().forEach(header -> signed.header(header.getKey(), header.getValue()));
            HttpClient used = connections.present(access);
            client = used;
            sentWith = access;
            CompletableFuture<HttpResponse<String>> exchange = used.sendAsync(signed.build(), handler);
            exchange.whenComplete((response, failure) -> {
                if (failure == null) {
                    connections.answered(used);
                    receive(response, shown);
                } else {
                    broke(Causes.unwrap(failure), shown);
                }
            });
            answer.whenComplete((response, failure) -> exchange.cancel(true));
        }

        private void broke(Throwable failure, Shown shown) {
            answer.completeExceptionally(failure);
            if (failure instanceof SSLException) {
                executor.execute(() -> {
                    try {
                        credentials.reloadCertificates(shown);
                    } catch (StoreException unusable) {
                        // Keep the last certificates. The request has already reported why they fail.
                    }
                });
            }
        }

        private void receive(HttpResponse<String> response, Shown shown) {
            if (response.statusCode() == Answer.UNAUTHORIZED && !refused) {
                refused = true;
                executor.execute(() -> step(() -> repeatWithOther(response, shown)));
            } else if (response.statusCode() == Answer.TOO_MANY_REQUESTS) {
                throttling
                        .pause(response.headers())
                        .ifPresentOrElse(this::repeatAfter, () -> answer.complete(response));
            } else {
                answer.complete(response);
            }
        }

        private void repeatWithOther(HttpResponse<String> refusal, Shown shown) {
            Shown other = await(() -> credentials.instead(shown));
            if (other.equals(shown)) {
                answer.complete(refusal);
            } else {
                send(other);
            }
        }

        private void repeatAfter(Throttling.Pause pause) {
            if (pause.isAdded()) {
                deadline.postpone(Duration.ofMillis(pause.millis()));
            }
            later(pause.millis(), this);
        }
    }
}

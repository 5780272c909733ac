package io.mandate.store.kubernetes;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.StoreException;
import io.mandate.store.support.BearerToken;
import io.mandate.store.support.HttpRequests;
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
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an API server. A request is sent again only if the server says that it has not carried it out.
 * Thread-safe.
 */
final class ApiClient implements AutoCloseable {
    /** For leases, and as many for other records. Each has a connection. The server has other clients too. */
    private static final int UNDER_WAY_MAX = 16;

    private static final long IDLE_THREAD_SECONDS = 10;

    private final KubernetesOptions options;
    private final BearerToken tokens;
    private final Set<Call> owed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger threads = new AtomicInteger();
    /** Discards tasks after closing: their answers have failed already. */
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
        this.server = options.server().toString().replaceFirst("/+$", "");
        this.name = "Kubernetes at " + server + ", namespace " + options.namespace();
        this.slots = new RequestSlots(name, UNDER_WAY_MAX, options.timeout());
        this.tokens = new BearerToken(name, options.token());
        // With HTTP/2 all requests would share a connection, and Java's client does not notice when it is dead.
        this.connections = new Connections(() -> HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(options.tls())
                .executor(executor)
                .build());
    }

    private Thread thread(Runnable task) {
        Thread thread = new Thread(task, "mandate-kubernetes-" + threads.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }

    /** The store in messages. */
    String name() {
        return name;
    }

    /**
     * Sends a request. The answer may have any status; without one, the stage fails with a {@link StoreException}
     * within the timeout.
     *
     * @param forLease whether it goes before the requests for other records
     * @param path below the address of the server
     * @param body in JSON; empty for none
     */
    CompletableFuture<Answer> send(boolean forLease, String method, String path, String body) {
        Call call = new Call(method, path, body, HttpRequests.text());
        call.answer.orTimeout(options.timeout().toNanos(), TimeUnit.NANOSECONDS);
        return begin(call, () -> slots.send(forLease, call.answer, () -> executor.execute(call)));
    }

    /**
     * Sends a request whose answer comes line by line, and completes the stage at its end.
     *
     * @param limit after which the server should have ended it; a request timeout later it is taken for silent
     * @param line gets each line of an answer with status 200
     */
    CompletableFuture<Void> stream(String path, Duration limit, Consumer<String> line) {
        Call call = new Call("GET", path, "", new LineHandler(line));
        call.answer.orTimeout(limit.plus(options.timeout()).toNanos(), TimeUnit.NANOSECONDS);
        connections.add(call.answer);
        return begin(call, () -> executor.execute(call)).thenAccept(answer -> {
            if (answer.status() != Answer.OK) {
                throw unexpected(answer);
            }
        });
    }

    /** For an answer that does not fit the request. */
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
            throw storeException(failure);
        });
    }

    private void fail(Call call) {
        call.answer.completeExceptionally(new StoreException(name + " has been closed here: open another connection"));
    }

    private StoreException storeException(Throwable failure) {
        if (failure instanceof StoreException known) {
            return known;
        }
        if (failure instanceof TimeoutException) {
            return new StoreException(
                    name + " has not answered within " + options.timeout().toMillis()
                            + " ms: see whether it is overloaded, or allow it more time",
                    failure);
        }
        String remedy = failure instanceof SSLException
                ? "give it the certificate of the authority that signed the server's"
                : "see whether it runs, and whether this is its address";
        return new StoreException(name + " cannot be reached: " + remedy + " (" + failure + ")", failure);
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

    /** A request. Its steps run on threads of this client, because the source of the token may block. */
    private final class Call implements Runnable {
        private final HttpRequest.Builder request;
        private final String method;
        private final String body;
        private final BodyHandler<String> handler;
        private final CompletableFuture<HttpResponse<String>> answer = new CompletableFuture<>();
        private final long endNanos = System.nanoTime() + options.timeout().toNanos();
        private volatile @Nullable HttpClient client;
        private boolean refused;

        Call(String method, String path, String body, BodyHandler<String> handler) {
            this.request = HttpRequest.newBuilder(URI.create(server + path))
                    .setHeader("Content-Type", "application/json")
                    .setHeader("User-Agent", "mandate");
            this.method = method;
            this.body = body;
            this.handler = handler;
        }

        @Override
        public void run() {
            step(() -> send(tokens.get()));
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

        private void send(String token) {
            if (!token.isEmpty()) {
                request.setHeader("Authorization", "Bearer " + token);
            }
            request.method(method, HttpRequests.once(body));
            HttpClient used = connections.present();
            client = used;
            CompletableFuture<HttpResponse<String>> exchange = used.sendAsync(request.build(), handler);
            exchange.whenComplete((response, failure) -> {
                if (failure == null) {
                    connections.answered(used);
                    step(() -> receive(response, token));
                } else {
                    answer.completeExceptionally(Causes.unwrap(failure));
                }
            });
            answer.whenComplete((response, failure) -> exchange.cancel(true));
        }

        private void receive(HttpResponse<String> response, String token) {
            switch (response.statusCode()) {
                case Answer.UNAUTHORIZED -> {
                    String other = refused ? token : tokens.instead(token);
                    refused = true;
                    if (other.equals(token)) {
                        answer.complete(response);
                    } else {
                        send(other);
                    }
                }
                case Answer.TOO_MANY_REQUESTS -> {
                    long pauseMillis = retryAfterMillis(response);
                    if (pauseMillis < TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime())) {
                        later(pauseMillis, this);
                    } else {
                        answer.complete(response);
                    }
                }
                default -> answer.complete(response);
            }
        }
    }

    private static long retryAfterMillis(HttpResponse<?> response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,9}"))
                .map(seconds -> TimeUnit.SECONDS.toMillis(Long.parseLong(seconds)))
                .orElse(Long.MAX_VALUE);
    }
}

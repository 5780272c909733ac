package io.mandate.store.support;

import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for store adapters, which sends each request at most once and with a timeout. This class is
 * thread-safe.
 *
 * <p>Each request in flight uses one thread and one connection. At most {@value #UNDER_WAY_MAX} requests for leases and
 * as many for other records are in flight, and further requests wait. The limit exists because servers restrict the
 * connections from one host; a Consul agent allows 200 for all processes together.
 *
 * @apiNote For integrations.
 */
public final class HttpRequests implements AutoCloseable {
    /** The limit of lease requests in flight, and separately of other requests. */
    private static final int UNDER_WAY_MAX = 16;

    /**
     * The thread limit. It covers requests in flight, watches, and timed-out requests whose threads still wait for a
     * token.
     */
    private static final int THREADS_MAX = 8 * UNDER_WAY_MAX;

    private static final long IDLE_SECONDS = 10;

    private final String store;
    private final RequestTimeout timeout;
    private final @Nullable SSLContext tls;
    private final Function<Throwable, String> remedy;

    private final AtomicInteger threadsCreated = new AtomicInteger();
    private final ThreadPoolExecutor threads;
    private final RequestSlots slots;

    /** The current HTTP client, or null after closing. This field and the next two are guarded by this. */
    private @Nullable HttpClient http;

    private boolean hasAnswered;
    private long answeredNanos;

    /**
     * Creates a client with a fixed timeout, without opening a connection.
     *
     * @param store the name of the store, for error messages
     * @param threadName the prefix of the thread names
     * @param timeout the positive timeout of one request, including its wait for a connection
     * @param tls the trusted CAs and the client certificate, or null for the JVM's defaults
     * @param remedy returns the advice for the error message when a request gets no response. Its argument is a
     *     {@link TimeoutException}, an {@link javax.net.ssl.SSLException}, or another connection failure
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public HttpRequests(
            String store,
            String threadName,
            Duration timeout,
            @Nullable SSLContext tls,
            Function<Throwable, String> remedy) {
        this(store, threadName, RequestTimeout.fixed(timeout), tls, remedy);
    }

    /** Creates a client like the other constructor, with a timeout that may grow with the TTL. */
    public HttpRequests(
            String store,
            String threadName,
            RequestTimeout timeout,
            @Nullable SSLContext tls,
            Function<Throwable, String> remedy) {
        if (timeout.least().compareTo(Duration.ZERO) <= 0) {
            throw new IllegalArgumentException("requests to " + store + " cannot have a timeout of " + timeout.least()
                    + ": choose one above zero");
        }
        this.store = store;
        this.timeout = timeout;
        this.tls = tls;
        this.remedy = remedy;
        this.slots = new RequestSlots(store, UNDER_WAY_MAX, timeout);
        this.threads = new ThreadPoolExecutor(
                0, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                    Thread thread = new Thread(task, threadName + "-" + threadsCreated.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        this.http = open();
    }

    private HttpClient open() {
        // With HTTP/2 all requests would share one connection, and all would fail when it is dead.
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if (tls != null) {
            builder.sslContext(tls);
        }
        return builder.build();
    }

    /**
     * Returns a request body that can be sent only once. With an ordinary body and the system property
     * {@code jdk.httpclient.enableAllMethodRetry}, Java's HTTP client would retry writes by itself.
     */
    public static BodyPublisher once(String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        if (body.length == 0) {
            return BodyPublishers.noBody();
        }
        Iterator<InputStream> streams =
                List.<InputStream>of(new ByteArrayInputStream(body)).iterator();
        return BodyPublishers.fromPublisher(
                BodyPublishers.ofInputStream(() -> streams.hasNext() ? streams.next() : null), body.length);
    }

    /**
     * Returns the handler with which {@link #ask} reads a response body as text, for an adapter that has its own
     * {@link HttpClient}.
     *
     * <p>After the status 403, 421 or 5xx, the handler closes the connection, so that the next request can reach
     * another server. If such a response does not state its length, only the first part of its body is read.
     */
    public static BodyHandler<String> text() {
        return AnswerText::of;
    }

    /**
     * Runs a task, such as the long-polling loop of a watch, on one of this client's threads. Closing the client
     * interrupts the task. If the client is already closed, the task runs on the calling thread, and its requests fail.
     *
     * @throws StoreException if all {@value #THREADS_MAX} threads are busy
     */
    public void start(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException full) {
            if (!isClosed()) {
                throw new StoreException(
                        THREADS_MAX + " threads for " + store + " are blocked: see whether the source of tokens hangs",
                        full);
            }
            task.run();
        }
    }

    /**
     * Sends a request asynchronously. The future completes with the response, whatever its status is, or fails with a
     * {@link StoreException} if there is no response.
     *
     * @param forLease whether the request concerns a lease, so that it does not queue behind requests for other records
     * @param request builds the request. It is called on one of this client's threads, and may block
     */
    public CompletableFuture<HttpResponse<String>> ask(boolean forLease, Supplier<HttpRequest> request) {
        CompletableFuture<HttpResponse<String>> answer = new CompletableFuture<>();
        long timeoutNanos = timeout.present().toNanos();
        long endNanos = System.nanoTime() + timeoutNanos;
        slots.send(
                forLease,
                answer,
                () -> start(() -> {
                    try {
                        // Fail here if this client is closed, so that building the request does not fetch a token.
                        http();
                        HttpRequest made = request.get();
                        if (!answer.isDone()) {
                            answer.complete(askNow(made, Duration.ofNanos(endNanos - System.nanoTime())));
                        }
                    } catch (RuntimeException failed) {
                        answer.completeExceptionally(failed);
                    }
                }));
        return answer.orTimeout(timeoutNanos, TimeUnit.NANOSECONDS).exceptionally(failure -> {
            throw failure instanceof StoreException known ? known : failed(failure);
        });
    }

    /** Sends a request that does not concern a lease. See {@link #ask(boolean, Supplier)}. */
    public CompletableFuture<HttpResponse<String>> ask(Supplier<HttpRequest> request) {
        return ask(false, request);
    }

    /**
     * Sends a request without queueing behind other requests, and blocks until the response arrives.
     *
     * @param limit the timeout of this request, which replaces the client's timeout
     * @throws StoreException if there is no response, or the thread is interrupted
     */
    public HttpResponse<String> askNow(HttpRequest request, Duration limit) {
        HttpClient used = http();
        long sentNanos = System.nanoTime();
        CompletableFuture<HttpResponse<String>> answer = used.sendAsync(request, AnswerText::of);
        try {
            HttpResponse<String> response = answer.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
            answered(used);
            return response;
        } catch (TimeoutException silent) {
            leave(used, sentNanos);
            throw failed(silent);
        } catch (ExecutionException broken) {
            throw failed(Objects.requireNonNull(broken.getCause()));
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            throw closedHere();
        } finally {
            answer.cancel(true);
        }
    }

    private synchronized HttpClient http() {
        if (http == null) {
            throw closedHere();
        }
        return http;
    }

    /** Returns whether {@link #close} has been called. */
    public synchronized boolean isClosed() {
        return http == null;
    }

    private synchronized void answered(HttpClient used) {
        if (used == http) {
            hasAnswered = true;
            answeredNanos = System.nanoTime();
        }
    }

    /**
     * Replaces the HTTP client after a timeout, unless it has had a response since the request was sent. This discards
     * its pooled connections: one that a firewall has dropped looks healthy for a quarter of an hour, and Java's client
     * would waste a request on each. A client that has never had a response is kept, because the server is then down
     * and a new client would not help.
     */
    private synchronized void leave(HttpClient silent, long sentNanos) {
        if (silent == http && hasAnswered && answeredNanos - sentNanos < 0) {
            http = open();
            hasAnswered = false;
        }
    }

    private StoreException closedHere() {
        return new StoreException("the client of " + store + " was closed here: connect again");
    }

    private StoreException failed(Throwable cause) {
        return cause instanceof TimeoutException
                ? new StoreException(store + " has not answered within "
                        + timeout.present().toMillis() + " ms: " + remedy.apply(cause))
                : new StoreException(store + " cannot be reached (" + cause + "): " + remedy.apply(cause), cause);
    }

    /** Fails all running and queued requests, and stops the threads. Calling this method again has no effect. */
    @Override
    public void close() {
        HttpClient last;
        synchronized (this) {
            last = http;
            http = null;
        }
        // Interrupt the requests in flight. They fail at once and pass their slots to the waiting requests, which fail
        // too.
        threads.shutdownNow();
        if (last != null) {
            last.close();
        }
    }
}

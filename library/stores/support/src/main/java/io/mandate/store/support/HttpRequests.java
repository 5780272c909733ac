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
 * Sends requests to the server of a store, each once and within a time limit. Thread-safe.
 *
 * <p>A request has a thread and a connection while it is under way. There are {@value #UNDER_WAY_MAX} for leases and as
 * many for other records, and further requests wait: servers limit the connections from a host, for all processes
 * there, as Consul's agents do to 200.
 */
public final class HttpRequests implements AutoCloseable {
    /** For leases, and as many for other records. */
    private static final int UNDER_WAY_MAX = 16;

    /** Those of the slots, of watches, and of overdue requests that still wait for a token. */
    private static final int THREADS_MAX = 8 * UNDER_WAY_MAX;

    private static final long IDLE_SECONDS = 10;

    private final String store;
    private final RequestTimeout timeout;
    private final @Nullable SSLContext tls;
    private final Function<Throwable, String> remedy;

    private final AtomicInteger threadsCreated = new AtomicInteger();
    private final ThreadPoolExecutor threads;
    private final RequestSlots slots;

    /** Null after closing. Guarded by this, as are the next fields. */
    private @Nullable HttpClient http;

    private boolean hasAnswered;
    private long answeredNanos;

    /**
     * Opens no connection yet.
     *
     * @param store its name in messages
     * @param threadName what the names of threads begin with
     * @param timeout after which a request fails, including its wait for a connection; above zero
     * @param tls whom to trust; null for the settings of the JVM
     * @param remedy what to do about a request without an answer, in words: a {@link TimeoutException}, an
     *     {@link javax.net.ssl.SSLException}, or another failure of the connection
     * @throws IllegalArgumentException if the timeout is not above zero
     */
    public HttpRequests(
            String store,
            String threadName,
            Duration timeout,
            @Nullable SSLContext tls,
            Function<Throwable, String> remedy) {
        this(store, threadName, RequestTimeout.fixed(timeout), tls, remedy);
    }

    /** With a timeout that may follow the TTL. */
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
     * A body that Java's client gets once. With the system property {@code jdk.httpclient.enableAllMethodRetry} it
     * would otherwise repeat writes by itself.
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
     * Reads a body as text, as {@link #ask} does, for an adapter with an {@link HttpClient} of its own. After the
     * status 403, 421 or 5xx it closes the connection, so that the next request may reach another server; of such an
     * answer without a length only the first part is read.
     */
    public static BodyHandler<String> text() {
        return AnswerText::of;
    }

    /**
     * Runs a task, such as the long polls of a watch, on a thread of this object, which closing interrupts. After
     * closing it runs on the calling thread, where its requests fail.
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
     * Sends a request. The answer may have any status; without one, the stage fails with a {@link StoreException}.
     *
     * @param forLease whether it goes before the requests for other records
     * @param request is made on a thread of this object, and may block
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
                        http(); // After closing, nobody is asked for a token.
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

    /** As {@link #ask(boolean, Supplier)}, for a request that is not for a lease. */
    public CompletableFuture<HttpResponse<String>> ask(Supplier<HttpRequest> request) {
        return ask(false, request);
    }

    /**
     * As {@link #ask}, on the present thread, and without waiting for other requests.
     *
     * @param limit takes the place of the timeout
     * @throws StoreException without an answer, or if the thread is interrupted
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

    /** Whether {@link #close} was called. */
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
     * After a firewall has forgotten them, connections look healthy for a quarter of an hour, and Java's client would
     * send one more request over each. If there never was an answer, the server is away, and no other client would
     * help.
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

    /** Fails the requests that are under way or wait, and ends the threads. Harmless when repeated. */
    @Override
    public void close() {
        HttpClient last;
        synchronized (this) {
            last = http;
            http = null;
        }
        // Those that are under way fail at once, and hand their slots to those that wait, which fail too.
        threads.shutdownNow();
        // Since Java 21. Before, the threads of a client end after it has become garbage.
        if (last instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception unexpected) {
                throw new IllegalStateException("Java's HTTP client could not be closed", unexpected);
            }
        }
    }
}

package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Runs the store's blocking MongoDB calls on worker threads. The first requests wait until {@link Deployment} has
 * checked the servers. Each request fails after the request timeout, which the driver enforces too. Thread-safe.
 */
final class Requests implements AutoCloseable {
    /** The limit of lease requests in flight, and of other requests. Each takes a thread and a connection. */
    private static final int UNDER_WAY_MAX = 8;

    /** The minimum timeout of the first contact, which in a new JVM takes seconds for class loading, TLS and login. */
    private static final Duration OPEN_TIMEOUT_MIN = Duration.ofSeconds(5);

    /** Added to the timeout so that the driver fails first, because its exception describes each server's state. */
    private static final long GRACE_MILLIS = 100;

    /**
     * The driver calls of one request. The collection that they receive has the request's remaining time as its
     * timeout.
     */
    interface Request<A> {
        A on(MongoClient client, MongoCollection<BsonDocument> records);
    }

    private static final class Asked<A> {
        final CompletableFuture<A> answer = new CompletableFuture<>();
    }

    private final ClientSource clients;
    private final MongoOptions options;
    private final RequestTimeout timeout;
    private final RequestSlots slots;
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.named("mandate-mongodb-request"));
    private final Set<Asked<?>> unanswered = ConcurrentHashMap.newKeySet();
    private @Nullable CompletableFuture<Boolean> examined;
    private volatile boolean closed;

    Requests(ClientSource clients, MongoOptions options) {
        this.clients = clients;
        this.options = options;
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.slots = new RequestSlots(options.store(), UNDER_WAY_MAX, timeout);
    }

    RequestTimeout timeout() {
        return timeout;
    }

    /**
     * Runs a request on a worker thread, once the deployment has been checked.
     *
     * @param request describes the request in error messages, such as "write a record"
     */
    <A> CompletableFuture<A> ask(boolean forLease, String request, Request<A> send) {
        Asked<A> asked = new Asked<>();
        unanswered.add(asked);
        if (closed) {
            asked.answer.completeExceptionally(closed());
        } else {
            examined().whenComplete((safe, failure) -> {
                if (failure == null) {
                    enqueue(forLease, request, asked.answer, send);
                } else {
                    asked.answer.completeExceptionally(explained(request, failure, openTimeout()));
                }
            });
        }
        return asked.answer.whenComplete((value, failure) -> unanswered.remove(asked));
    }

    private <A> void enqueue(boolean forLease, String request, CompletableFuture<A> answer, Request<A> send) {
        Duration limit = timeout.present();
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        CompletableFuture<A> sent = limited(limit);
        sent.whenComplete((value, failure) -> {
            if (failure == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(explained(request, failure, limit));
            }
        });
        slots.send(
                forLease,
                sent,
                () -> start(sent, client -> {
                    // Use at least 1 ms, because the driver interprets 0 as no timeout.
                    Duration left = Duration.ofMillis(Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000));
                    return send.on(
                            client,
                            Majority.database(client, options.database(), left)
                                    .getCollection(options.collection(), BsonDocument.class));
                }));
    }

    /** Returns the check of the deployment, which is cached and is repeated only after a failure. */
    private synchronized CompletableFuture<Boolean> examined() {
        if (examined == null || examined.isCompletedExceptionally()) {
            // Double the timeout, to cover the first contact and two short requests after it.
            examined = limited(openTimeout().multipliedBy(2));
            start(examined, client -> {
                Deployment.examine(client, options, openTimeout());
                return true;
            });
        }
        return examined;
    }

    private Duration openTimeout() {
        return Collections.max(List.of(timeout.present(), OPEN_TIMEOUT_MIN));
    }

    private static <A> CompletableFuture<A> limited(Duration timeout) {
        return new CompletableFuture<A>().orTimeout(timeout.toMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private <A> void start(CompletableFuture<A> result, Function<MongoClient, A> request) {
        try {
            threads.execute(() -> {
                MongoClient client = clients.client();
                try {
                    result.complete(request.apply(client));
                } catch (RuntimeException | LinkageError failure) {
                    if (Failures.isRefusedLogin(failure)) {
                        clients.refused(client);
                    }
                    result.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException shutDown) {
            result.completeExceptionally(closed());
        }
    }

    private StoreException explained(String request, Throwable failure, Duration timeout) {
        if (failure instanceof StoreException explained) {
            return explained;
        }
        String reason = failure instanceof LinkageError
                ? failure + "; use version 5.5 or later of all jars of MongoDB's driver"
                : Failures.reason(failure, options.database(), timeout);
        return new StoreException(
                options.store() + " did not confirm a request to " + request + ": " + reason, failure);
    }

    private StoreException closed() {
        return new StoreException("the store on " + options.store() + " was closed here: open another one");
    }

    @Override
    public void close() {
        closed = true;
        threads.shutdown();
        unanswered.forEach(asked -> asked.answer.completeExceptionally(closed()));
    }
}

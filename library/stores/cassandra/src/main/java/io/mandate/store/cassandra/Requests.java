package io.mandate.store.cassandra;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the store's Cassandra requests, and limits how many are in flight. The first requests wait until the session is
 * open and the table's settings are checked. The driver enforces each statement's timeout. Thread-safe.
 */
final class Requests implements AutoCloseable {
    /**
     * The longest wait for the session, unless the request timeout is longer. It is enough for a busy machine to try
     * several nodes.
     */
    private static final long OPEN_MILLIS = 8_000;

    /**
     * The limit of requests in flight, which applies separately to lease requests and to other requests. The driver
     * refuses more than 1,024.
     */
    private static final int UNDER_WAY_MAX = 128;

    private static final class Asked<A> {
        final CompletableFuture<A> answer = new CompletableFuture<>();
    }

    private final CassandraOptions options;
    private final RequestTimeout timeout;
    private final SessionSource sessions;
    private final Failures failures;
    private final RequestSlots slots;
    private final Set<Asked<?>> unanswered = ConcurrentHashMap.newKeySet();
    private @Nullable CompletableFuture<RecordTable> table;
    private volatile boolean closed;

    /**
     * Creates an instance without sending a request.
     *
     * @param sessions the source of the session, which is closed when this object is closed
     */
    Requests(SessionSource sessions, CassandraOptions options) {
        this.options = options;
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.sessions = sessions;
        this.failures = new Failures(options, timeout);
        this.slots = new RequestSlots(options.store(), UNDER_WAY_MAX, timeout);
    }

    RequestTimeout timeout() {
        return timeout;
    }

    /** Returns the checked table. The result is cached, and the check is repeated only after it has failed. */
    private synchronized CompletableFuture<RecordTable> table() {
        if (table == null || table.isCompletedExceptionally()) {
            table = sessions.open()
                    .thenCompose(session -> RecordTable.open(session, options.withTimeout(timeout.present())));
        }
        return table;
    }

    /**
     * Sends a request once the table has been checked.
     *
     * @param request what the request does, for messages, such as "write a record"
     */
    <A> CompletableFuture<A> ask(boolean forLease, String request, Function<RecordTable, CompletionStage<A>> question) {
        Asked<A> asked = new Asked<>();
        unanswered.add(asked);
        if (closed) {
            asked.answer.completeExceptionally(closed());
        } else {
            table().copy()
                    .orTimeout(Math.max(OPEN_MILLIS, timeout.present().toMillis()), TimeUnit.MILLISECONDS)
                    .thenCompose(open -> enqueue(forLease, asked, () -> question.apply(open)))
                    .whenComplete((value, failure) -> {
                        if (failure == null) {
                            asked.answer.complete(value);
                        } else {
                            asked.answer.completeExceptionally(failures.of(request, Causes.unwrap(failure)));
                        }
                    });
        }
        return asked.answer.whenComplete((value, failure) -> unanswered.remove(asked));
    }

    private <A> CompletableFuture<A> enqueue(boolean forLease, Asked<A> asked, Supplier<CompletionStage<A>> send) {
        CompletableFuture<A> sent = new CompletableFuture<>();
        // Cancel a queued request if closing has already failed it, so that it is never sent.
        asked.answer.whenComplete((value, failure) -> sent.cancel(false));
        slots.send(
                forLease,
                sent,
                () -> send.get().whenComplete((value, failure) -> {
                    if (failure == null) {
                        sent.complete(value);
                    } else {
                        sent.completeExceptionally(failure);
                    }
                }));
        return sent;
    }

    private StoreException closed() {
        return new StoreException("the session of " + options.store() + " was closed here: open another one");
    }

    @Override
    public void close() {
        closed = true;
        unanswered.forEach(asked -> asked.answer.completeExceptionally(closed()));
        sessions.close();
    }
}

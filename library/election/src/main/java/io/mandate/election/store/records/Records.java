package io.mandate.election.store.records;

import io.mandate.election.internal.stores.requests.Latency;
import io.mandate.election.internal.stores.requests.SendWindow;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The layer through which {@link EmulatedLeases} sends requests to its {@link CasStore}. Reads from the same iteration
 * of the event loop are deduplicated and batched, and answers are delivered on the loop.
 *
 * <p>Requests that grant, renew or end a lease wait for no others. The rest is throttled by a {@link SendWindow}, so
 * that renewals do not get stuck in the queues of the adapter or the store. Confined to the loop.
 */
final class Records {
    /** The limit of read requests in flight. Later reads wait, and are then sent together. */
    private static final int READS_UNDER_WAY_MAX = 8;

    /** The latency that is assumed before the first answer, which may need a new connection. */
    private static final long LATENCY_NANOS_AT_FIRST = 100_000_000;

    /** The smoothing of the average latency: each answer has a weight of one divided by this. */
    private static final int LATENCY_PARTS = 8;

    /**
     * The minimum of this class's own timeout for a request. It exceeds what a request may take in an adapter: the
     * longest timeout of a minute, plus a minute in the adapter's queue.
     */
    private static final long ANSWER_NANOS_MIN = 130_000_000_000L;

    private static final int ANSWER_LATENCIES = 20;

    /** The initial number of requests in flight, which equals the number of connections of the JDBC store. */
    private static final int WINDOW_INITIAL = 4;

    private static final int WINDOW_MAX = 256;

    /**
     * The shortest TTL that the send window assumes. The window keeps the store's queue short enough for the store's
     * shortest TTL, or for this TTL if it is longer.
     */
    private static final long TTL_MILLIS_ASSUMED = 1_000;

    /** A write that has not been sent. */
    private record Write(
            Supplier<CompletionStage<Optional<String>>> request, CompletableFuture<Optional<String>> answer) {}

    private final CasStore store;
    private final Scheduler loop;
    private final SendWindow window;
    private final Reads first = new Reads(true);
    private final Reads ordinary = new Reads(false);
    /** The queued writes, of which there is at most one for each record. */
    private final Queue<Write> writes = new ArrayDeque<>();

    private long latencyNanos = LATENCY_NANOS_AT_FIRST;

    Records(CasStore store, Scheduler loop) {
        this.store = store;
        this.loop = loop;
        long ttlNanosMin = Math.max(TTL_MILLIS_ASSUMED, store.guarantees().ttlMillisMin()) * 1_000_000;
        this.window = new SendWindow(
                new SendWindow.Limits(WINDOW_INITIAL, WINDOW_INITIAL, WINDOW_MAX, ttlNanosMin / 8, ttlNanosMin / 2),
                new Latency());
    }

    CasGuarantees guarantees() {
        return store.guarantees();
    }

    String store() {
        return store.guarantees().store();
    }

    /** How long an answer takes: a moving average. */
    long latencyNanos() {
        return latencyNanos;
    }

    /** Reads a record. The result is the record as it was at some moment after this call. */
    CompletableFuture<VersionedRecord> read(String name) {
        return ordinary.read(name);
    }

    /**
     * As {@link #read}, but bypasses the send window. This is for a lease that is to be granted, renewed or revoked.
     */
    CompletableFuture<VersionedRecord> readFirst(String name) {
        return first.read(name);
    }

    /** As {@link CasStore#compareAndSet}. */
    CompletableFuture<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        Supplier<CompletionStage<Optional<String>>> request =
                () -> store.compareAndSet(name, expectedVersion, content, summary);
        return CasStore.isLease(name) ? ask(request) : enqueue(request);
    }

    boolean checksWitness() {
        return store.checksWitness();
    }

    /** Writes a record of keys, with a precondition on a second record. */
    CompletableFuture<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary, CasStore.Witness precondition) {
        return enqueue(() -> store.compareAndSet(name, expectedVersion, content, summary, precondition));
    }

    private CompletableFuture<Optional<String>> enqueue(Supplier<CompletionStage<Optional<String>>> request) {
        Write write = new Write(request, new CompletableFuture<>());
        writes.add(write);
        sendWrites();
        return write.answer;
    }

    private void sendWrites() {
        while (!writes.isEmpty() && window.room(loop.now()) > 0) {
            Write write = writes.remove();
            askInWindow(write.request).whenComplete((version, failure) -> {
                if (failure == null) {
                    write.answer.complete(version);
                } else {
                    write.answer.completeExceptionally(Causes.unwrap(failure));
                }
            });
        }
    }

    private <A> CompletableFuture<A> askInWindow(Supplier<CompletionStage<A>> request) {
        SendWindow.Sent sent = window.sent(1, loop.now());
        return ask(request).whenComplete((answer, failure) -> {
            if (failure == null) {
                window.answered(sent, loop.now());
            } else {
                window.failed(sent);
                failWritesIfStoreIsAway(Causes.unwrap(failure));
            }
            ordinary.plan();
            sendWrites();
        });
    }

    /**
     * Fails all queued writes if the store is unavailable. They fail in a separate task, because their callers may
     * write again at once.
     */
    private void failWritesIfStoreIsAway(Throwable failure) {
        if (window.isStoreAway()) {
            List<Write> futile = List.copyOf(writes);
            writes.clear();
            loop.execute(() -> futile.forEach(write -> write.answer.completeExceptionally(failure)));
        }
    }

    /** A queue of reads that are sent in batches. There is one queue for urgent reads, and one for ordinary reads. */
    private final class Reads {
        private final boolean urgent;
        private final Map<String, CompletableFuture<VersionedRecord>> waiting = new LinkedHashMap<>();
        private boolean planned;
        private int underWay;

        Reads(boolean urgent) {
            this.urgent = urgent;
        }

        CompletableFuture<VersionedRecord> read(String name) {
            CompletableFuture<VersionedRecord> answer =
                    waiting.computeIfAbsent(name, asked -> new CompletableFuture<>());
            plan();
            return answer;
        }

        void plan() {
            if (!planned && !waiting.isEmpty()) {
                planned = true;
                loop.execute(() -> {
                    planned = false;
                    while (!waiting.isEmpty() && maySend()) {
                        send();
                    }
                });
            }
        }

        /**
         * Returns whether another batch may be sent. One batch may be in flight even if the send window is full, so
         * that reads do not wait for all writes.
         */
        private boolean maySend() {
            return underWay < READS_UNDER_WAY_MAX && (urgent || underWay == 0 || window.room(loop.now()) > 0);
        }

        private void send() {
            List<String> names =
                    waiting.keySet().stream().limit(guarantees().readAllMax()).toList();
            List<CompletableFuture<VersionedRecord>> answers =
                    names.stream().map(waiting::remove).toList();
            Supplier<CompletionStage<List<VersionedRecord>>> request =
                    () -> names.size() == 1 ? store.read(names.get(0)).thenApply(List::of) : store.readAll(names);
            underWay++;
            (urgent ? ask(request) : askInWindow(request)).whenComplete((records, failure) -> {
                underWay--;
                for (int i = 0; i < answers.size(); i++) {
                    if (failure == null) {
                        answers.get(i).complete(records.get(i));
                    } else {
                        answers.get(i).completeExceptionally(Causes.unwrap(failure));
                    }
                }
                plan();
            });
        }
    }

    /** As {@link CasStore#existing}. Its duration does not count as a latency, because it may take many requests. */
    CompletionStage<Set<String>> existing(String prefix) {
        CompletableFuture<Set<String>> answer = new CompletableFuture<>();
        store.existing(prefix)
                .whenComplete((names, failure) -> loop.execute(() -> {
                    if (failure == null) {
                        answer.complete(names);
                    } else {
                        answer.completeExceptionally(Causes.unwrap(failure));
                    }
                }));
        return answer;
    }

    /** As {@link CasStore#closedAmong}. */
    CompletableFuture<Set<String>> closedAmong(Set<String> connections) {
        return ask(() -> store.closedAmong(connections));
    }

    /** As {@link CasStore#watch}, but runs the callback on the loop. */
    Watch watch(String name, Runnable changed) {
        return store.watch(name, () -> loop.execute(changed));
    }

    /**
     * Sends a request, and delivers the answer on the loop. Adapters should time out by themselves; the timeout here is
     * for an adapter that does not.
     */
    private <A> CompletableFuture<A> ask(Supplier<CompletionStage<A>> request) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        long limitNanos = Math.max(ANSWER_NANOS_MIN, ANSWER_LATENCIES * latencyNanos);
        Moment sent = loop.now();
        Scheduler.Timer limit = loop.schedule(
                limitNanos,
                () -> answer.completeExceptionally(new StoreException(
                        store() + " has not answered for " + limitNanos / 1_000_000 + " ms: check that it runs")));
        request.get()
                .whenComplete((value, failure) -> loop.execute(() -> {
                    limit.cancel();
                    if (failure == null) {
                        latencyNanos += (loop.now().nanosSince(sent) - latencyNanos) / LATENCY_PARTS;
                        answer.complete(value);
                    } else {
                        answer.completeExceptionally(Causes.unwrap(failure));
                    }
                }));
        return answer;
    }
}

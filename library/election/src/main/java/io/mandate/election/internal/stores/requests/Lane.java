package io.mandate.election.internal.stores.requests;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue for the store requests of one priority. It sends them in batches, as many as its {@link SendWindow}
 * allows to be in flight. Batches time out, so every request completes even if the store never answers. Confined to the
 * event loop, where the answers are delivered too.
 */
final class Lane {
    /** The limit of batches in flight. A higher limit would only make the batches smaller. */
    private static final int BATCHES_MAX = 16;

    /** The limit of queued requests. If the store does not answer, the queued requests fail within seconds. */
    private static final int WAITING_MAX = 200_000;

    /** The longest time for which a lane yields to more urgent lanes. The lane then sends once. */
    private static final long YIELD_NANOS_MAX = 1_000_000_000;

    /**
     * A batch times out after this many times the last latency, so that a slow store is not mistaken for a dead one.
     */
    private static final int TIMEOUT_LATENCIES = 4;

    static final long TIMEOUT_NANOS_MAX = 30_000_000_000L;
    private static final long PAUSE_NANOS_MIN = 20_000_000;
    private static final long PAUSE_NANOS_MAX = 500_000_000;

    private final LeaseStore store;
    private final Scheduler loop;
    private final SendWindow window;
    private final long timeoutNanosMin;
    private final Backoff pauses;
    private final RandomGenerator random;
    private final @Nullable Lane before;
    private @Nullable Lane after;
    private final Deque<Batch.Item<?, ?>> waiting = new ArrayDeque<>();
    private int batches;
    private boolean planned;
    /** The number of consecutive backoff pauses while the store is unavailable. */
    private int pausesInARow;

    private boolean pausing;
    private long lastLatencyNanos;
    private Scheduler.@Nullable Timer yielding;

    /**
     * Creates an empty lane.
     *
     * @param timeoutNanosMin the time after which a batch without an answer fails, unless the store is known to be slow
     * @param before the next more urgent lane; null for none
     */
    Lane(
            LeaseStore store,
            Scheduler loop,
            SendWindow window,
            long timeoutNanosMin,
            RandomGenerator random,
            @Nullable Lane before) {
        this.store = store;
        this.loop = loop;
        this.window = window;
        this.timeoutNanosMin = timeoutNanosMin;
        long pauseNanosMax = Math.clamp(timeoutNanosMin / 4, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        this.pauses = Backoff.between(Duration.ofNanos(PAUSE_NANOS_MIN), Duration.ofNanos(pauseNanosMax));
        this.random = random;
        this.before = before;
        if (before != null) {
            before.after = this;
        }
    }

    /**
     * Queues a request, and returns the future of its answer. Cancelling that future succeeds only until the request is
     * sent.
     */
    <Q, A> CompletableFuture<A> ask(RequestKind<Q, A> kind, Q request) {
        if (waiting.size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(new StoreException(WAITING_MAX + " requests wait for "
                    + store.guarantees().store() + " to answer earlier ones: send fewer requests at a time"));
        }
        Batch.Item<Q, A> item = new Batch.Item<>(kind, request, loop.now());
        waiting.add(item);
        plan();
        return item;
    }

    /**
     * Returns the number of queued requests if the oldest has waited for longer than {@code nanos}, and otherwise 0.
     */
    int waitingLongerThan(long nanos, Moment now) {
        Batch.Item<?, ?> first = waiting.peek();
        return first != null && !first.isDone() && now.nanosSince(first.asked) > nanos ? waiting.size() : 0;
    }

    /** Schedules a send after the loop's queued tasks, so that the requests of those tasks share the same batches. */
    private void plan() {
        if (!planned) {
            planned = true;
            loop.execute(() -> {
                planned = false;
                sendOrYield();
            });
        }
    }

    private void sendOrYield() {
        if (waiting.isEmpty() || !isBehindOthers()) {
            send();
        } else if (yielding == null) {
            yielding = loop.schedule(YIELD_NANOS_MAX, this::send);
        }
    }

    private boolean isBehindOthers() {
        return before != null && (!before.waiting.isEmpty() || before.isBehindOthers());
    }

    private void send() {
        if (yielding != null) {
            yielding.cancel();
            yielding = null;
        }
        if (!pausing && !waiting.isEmpty()) {
            Moment now = loop.now();
            nextBatches(window.room(now)).forEach(batch -> new Flight<>(batch, now).begin());
        }
        for (Lane next = after; next != null && waiting.isEmpty(); next = next.after) {
            if (!next.waiting.isEmpty()) {
                next.plan();
            }
        }
    }

    private List<Batch<?, ?>> nextBatches(int room) {
        List<Batch<?, ?>> next = new ArrayList<>();
        int taken = 0;
        for (Iterator<Batch.Item<?, ?>> items = waiting.iterator(); taken < room && items.hasNext(); ) {
            Batch.Item<?, ?> item = items.next();
            if (item.isDone()) {
                items.remove();
            } else if (addTo(next, item)) {
                items.remove();
                taken++;
            } else if (next.isEmpty()) {
                break;
            }
        }
        return next;
    }

    private boolean addTo(List<Batch<?, ?>> next, Batch.Item<?, ?> item) {
        for (Batch<?, ?> batch : next) {
            if (batch.add(item)) {
                return true;
            }
        }
        return batches + next.size() < BATCHES_MAX && next.add(new Batch<>(item));
    }

    /** Fails all queued requests, whose callers retry, and pauses before the next batch probes the store. */
    private void storeIsAway(Throwable failure) {
        List<Batch.Item<?, ?>> futile = List.copyOf(waiting);
        waiting.clear();
        futile.forEach(item -> item.completeExceptionally(failure));
        if (!pausing) {
            pausing = true;
            loop.schedule(pauses.pause(pausesInARow++, random).toNanos(), () -> {
                pausing = false;
                plan();
            });
        }
    }

    /** A batch that is under way. */
    private final class Flight<A> {
        private final Batch<?, A> batch;
        private final SendWindow.Sent sent;
        private boolean over;

        Flight(Batch<?, A> batch, Moment now) {
            this.batch = batch;
            this.sent = window.sent(batch.size(), now);
            batches++;
        }

        void begin() {
            long nanos = Math.max(timeoutNanosMin, Math.min(TIMEOUT_NANOS_MAX, TIMEOUT_LATENCIES * lastLatencyNanos));
            Scheduler.Timer timeout = loop.schedule(
                    nanos,
                    () -> failed(new StoreException(store.guarantees().store() + " has not answered within "
                            + nanos / 1_000_000 + " ms: see whether it is overloaded, or cannot be reached")));
            batch.ask(store)
                    .whenComplete((answers, failure) -> loop.execute(() -> {
                        timeout.cancel();
                        if (failure == null) {
                            answered(answers);
                        } else {
                            failed(Causes.unwrap(failure));
                        }
                    }));
        }

        private void answered(List<A> answers) {
            Moment now = loop.now();
            lastLatencyNanos = now.nanosSince(sent.at());
            if (end()) {
                pausesInARow = 0;
                window.answered(sent, now);
                batch.answer(answers);
                plan();
            }
        }

        private void failed(Throwable failure) {
            if (end()) {
                window.failed(sent);
                batch.fail(failure);
                if (window.isStoreAway()) {
                    storeIsAway(failure);
                }
                plan();
            }
        }

        /** Marks the batch as no longer in flight. Returns false if it has timed out before. */
        private boolean end() {
            if (over) {
                return false;
            }
            over = true;
            batches--;
            return true;
        }
    }
}

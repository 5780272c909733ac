package io.mandate.election.store;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent requests of an adapter, and queues further requests. Requests for leases have their
 * own slots, so they never wait behind requests for other records. This class is thread-safe.
 *
 * <p>A request that has spent more than three quarters of its timeout in the queue fails without being sent. Otherwise,
 * under overload, every request would be sent at the last moment, and the store would work only on requests whose
 * answers come too late. A request for a lease is sent as long as any of its timeout is left.
 *
 * @apiNote For integrations.
 */
public final class RequestSlots {
    /**
     * The limit of queued requests that are not for leases. Requests for leases are never refused; only their timeout
     * bounds how many wait.
     */
    static final int WAITING_MAX = 10_000;

    /** The timeout is divided into this many parts. An ordinary request is sent only if at least one part is left. */
    private static final int TIMEOUT_PARTS = 4;

    private final String store;
    private final RequestTimeout timeout;
    private final LongSupplier nanoTime;
    private final Lane leases;
    private final Lane others;

    /**
     * Creates a limiter for requests that have a fixed timeout.
     *
     * @param store the name of the store, for messages
     * @param count the maximum number of concurrent requests, which applies separately to leases and to other records;
     *     at least 1
     * @param timeout the timeout of one request
     */
    public RequestSlots(String store, int count, Duration timeout) {
        this(store, count, RequestTimeout.fixed(timeout));
    }

    /** Creates a limiter for requests whose timeout may follow the TTL. */
    public RequestSlots(String store, int count, RequestTimeout timeout) {
        this(store, count, timeout, System::nanoTime);
    }

    RequestSlots(String store, int count, RequestTimeout timeout, LongSupplier nanoTime) {
        if (count < 1) {
            throw new IllegalArgumentException(count + " slots for requests to " + store + ": choose 1 or more");
        }
        this.store = store;
        this.timeout = timeout;
        this.nanoTime = nanoTime;
        this.leases = new Lane(count, Integer.MAX_VALUE, TIMEOUT_PARTS);
        this.others = new Lane(count, WAITING_MAX, TIMEOUT_PARTS - 1);
    }

    /**
     * Sends a request as soon as a slot is free, unless its answer has completed by then.
     *
     * @param forLease whether the request is for a lease
     * @param answer the future of the request, whose completion frees the slot; the caller must ensure by a timeout
     *     that it completes. This class fails it with a {@link StoreException} if the queue is full, or if the request
     *     has waited too long
     * @param send the action that sends the request. It must not block, because it runs on the calling thread or on a
     *     thread that completes another answer
     */
    public void send(boolean forLease, CompletableFuture<?> answer, Runnable send) {
        Lane lane = forLease ? leases : others;
        Request request = new Request(answer, send, nanoTime.getAsLong());
        if (!lane.add(request)) {
            answer.completeExceptionally(new StoreException(
                    WAITING_MAX + " requests to " + store + " wait to be sent: ask for less at a time"));
            return;
        }
        answer.whenComplete((value, failure) -> lane.end(request));
        lane.sendWaiting();
    }

    private static final class Request {
        final CompletableFuture<?> answer;
        final Runnable send;
        final long askedNanos;

        Request(CompletableFuture<?> answer, Runnable send, long askedNanos) {
            this.answer = answer;
            this.send = send;
            this.askedNanos = askedNanos;
        }
    }

    private final class Lane {
        private final int waitingMax;
        /** How long a request may wait in the queue, in {@link #TIMEOUT_PARTS parts} of the timeout. */
        private final int waitParts;

        private final Set<Request> waiting = new LinkedHashSet<>();
        private int free;

        /**
         * Whether a thread is in the loop that sends waiting requests. Only one thread sends at a time, so an answer
         * that completes at once does not lead to a recursive call.
         */
        private boolean sending;

        Lane(int count, int waitingMax, int waitParts) {
            this.waitParts = waitParts;
            this.free = count;
            this.waitingMax = waitingMax;
        }

        synchronized boolean add(Request request) {
            return waiting.size() < waitingMax && waiting.add(request);
        }

        void end(Request request) {
            synchronized (this) {
                if (!waiting.remove(request)) {
                    free++;
                }
            }
            sendWaiting();
        }

        void sendWaiting() {
            synchronized (this) {
                if (sending) {
                    return;
                }
                sending = true;
            }
            for (Request next = take(); next != null; next = take()) {
                try {
                    begin(next);
                } catch (RuntimeException | Error failed) {
                    next.answer.completeExceptionally(failed);
                }
            }
        }

        private synchronized @Nullable Request take() {
            if (free == 0 || waiting.isEmpty()) {
                sending = false;
                return null;
            }
            Request first = waiting.iterator().next();
            waiting.remove(first);
            free--;
            return first;
        }

        private void begin(Request request) {
            long waitedNanos = nanoTime.getAsLong() - request.askedNanos;
            if (waitedNanos > timeout.present().toNanos() / TIMEOUT_PARTS * waitParts) {
                request.answer.completeExceptionally(new StoreException("a request to " + store
                        + " was not sent, because it has waited " + TimeUnit.NANOSECONDS.toMillis(waitedNanos)
                        + " ms for earlier ones: see whether the store is overloaded, or allow it more time"));
            } else if (!request.answer.isDone()) {
                request.send.run();
            }
        }
    }
}

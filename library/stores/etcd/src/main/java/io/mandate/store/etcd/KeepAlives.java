package io.mandate.store.etcd;

import io.grpc.ClientInterceptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends lease renewals over one etcd {@code LeaseKeepAlive} stream; the caller decides when to renew. If a lease's
 * previous renewal is still unanswered, the endpoint counts as failed, and the new renewal goes to the next endpoint or
 * over a new connection. If there is only one endpoint, the current stream stays in use until that earlier renewal
 * times out or the {@link Link} reconnects. The old stream stays open for its pending responses, because the server may
 * only be slow. Thread-safe.
 */
final class KeepAlives implements AutoCloseable {
    private record Renewal(long sentNanos, CompletableFuture<Long> answer) {}

    /** Observes the current keep-alive stream. Its methods are never called concurrently. */
    interface Streams {
        Streams PLAIN = new Streams() {};

        /** Returns the interceptors with which the next stream is opened. */
        default ClientInterceptor[] next() {
            return new ClientInterceptor[0];
        }

        default void answered() {}

        default void broken() {}
    }

    private final Endpoints endpoints;
    private final Streams streams;
    private final RequestTimeout timeout;
    private final Events events = new Events();

    // This field and the next are accessed only inside {@link Events#handle}.
    private @Nullable Stream stream;
    private boolean closed;

    KeepAlives(Endpoints endpoints, RequestTimeout timeout, Streams streams) {
        this.streams = streams;
        this.endpoints = endpoints;
        this.timeout = timeout;
    }

    /**
     * Renews a lease, and returns the TTL in seconds that the store reports, or 0 if the lease does not exist. The
     * future fails if there is no response within the request timeout.
     */
    CompletableFuture<Long> renew(long leaseId) {
        return renew(
                leaseId, Unary.TOKENS_MAX, System.nanoTime() + timeout.present().toNanos());
    }

    /** Renews, and retries on a new stream if the auth token is rejected, because a stream cannot change its token. */
    private CompletableFuture<Long> renew(long leaseId, int tokens, long endNanos) {
        Renewal renewal = new Renewal(System.nanoTime(), new CompletableFuture<>());
        events.handle(() -> send(leaseId, renewal));
        return renewal.answer
                .orTimeout(endNanos - renewal.sentNanos, TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> tokens > 1 && isTokenRefused(failure)
                        ? renew(leaseId, tokens - 1, endNanos)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isTokenRefused(Throwable failure) {
        return EtcdSecurity.isTokenRefused(Status.fromThrowable(failure).getDescription());
    }

    private void send(long leaseId, Renewal renewal) {
        if (closed) {
            events.afterwards(() -> renewal.answer.completeExceptionally(endpoints.closedHere()));
            return;
        }
        Stream present = stream;
        if (present != null && present.isGivenUp(leaseId)) {
            stream = null;
            present.endIfUnused();
        }
        Stream open = stream;
        if (open == null) {
            open = new Stream(endpoints.current(Endpoints.Lane.LEASES));
            stream = open;
            open.open();
        }
        open.send(leaseId, renewal);
    }

    /** Refuses further renewals. Each stream ends when it has no pending responses, or when its channel closes. */
    @Override
    public void close() {
        events.handle(() -> {
            closed = true;
            Stream last = stream;
            stream = null;
            if (last != null) {
                last.endIfUnused();
            }
        });
    }

    private final class Stream implements ClientResponseObserver<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
        private final Link link;
        private final int connection;

        /** The unanswered renewals of each lease in the order sent, including those that have timed out. */
        private final Map<Long, Queue<Renewal>> waiting = new HashMap<>();

        private @Nullable ClientCallStreamObserver<LeaseKeepAliveRequest> requests;
        private int awaited;

        Stream(Link link) {
            this.link = link;
            this.connection = link.connection();
        }

        void open() {
            LeaseGrpc.newStub(link.channel())
                    .withInterceptors(StoreMetadata.requiringLeader())
                    .withInterceptors(streams.next())
                    .leaseKeepAlive(this);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<LeaseKeepAliveRequest> requestStream) {
            requests = requestStream;
        }

        /**
         * Whether the next renewal of this lease should use a new stream instead of this one. If an earlier renewal is
         * still unanswered, this method also reports the endpoint as failed.
         */
        boolean isGivenUp(long leaseId) {
            Queue<Renewal> unanswered = waiting.get(leaseId);
            if (unanswered != null) {
                link.failed(unanswered.element().sentNanos);
                endpoints.leave(link);
            }
            boolean useless = unanswered != null
                    && (endpoints.count() > 1 || unanswered.element().answer.isDone());
            return useless || connection != link.connection();
        }

        void send(long leaseId, Renewal renewal) {
            waiting.computeIfAbsent(leaseId, _ -> new ArrayDeque<>()).add(renewal);
            awaited++;
            renewal.answer.whenComplete((seconds, failure) -> events.handle(() -> {
                awaited--;
                endIfUnused();
            }));
            Objects.requireNonNull(requests)
                    .onNext(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build());
        }

        void endIfUnused() {
            if (stream != this && awaited == 0) {
                Objects.requireNonNull(requests).cancel("renewals go another way", null);
            }
        }

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            link.answered();
            events.handle(() -> {
                if (stream == this) {
                    streams.answered();
                }
            });
            events.handle(() -> waiting.computeIfPresent(response.getID(), (leaseId, renewals) -> {
                Renewal first = renewals.remove();
                events.afterwards(() -> first.answer.complete(response.getTTL()));
                return renewals.isEmpty() ? null : renewals;
            }));
        }

        @Override
        public void onError(Throwable failure) {
            events.handle(() -> broken(failure));
        }

        @Override
        public void onCompleted() {
            onError(new StoreException("the store ended the stream"));
        }

        private void broken(Throwable why) {
            if (stream == this) {
                stream = null;
                if (!isTokenRefused(why)) {
                    link.failed(System.nanoTime());
                    endpoints.leave(link);
                }
                streams.broken();
            }
            StoreException failure = new StoreException(
                    "renewals to the store at " + endpoints.name() + " broke off: " + why.getMessage(), why);
            waiting.values()
                    .forEach(renewals -> renewals.forEach(
                            renewal -> events.afterwards(() -> renewal.answer.completeExceptionally(failure))));
            waiting.clear();
        }
    }
}

package io.mandate.store.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends unary gRPC requests to the cluster, and retries transient failures on the next endpoint until the request
 * timeout expires. Thread-safe.
 */
final class Unary {
    /** The limit of requests in flight, which is more than one election runtime sends at a time. */
    private static final int UNDER_WAY_MAX = 20_000;

    /** The initial pause between attempts, so that a cluster without a leader is not flooded. */
    static final long RETRY_PAUSE_MILLIS = 25;

    /** The pauses between attempts. They stay within 200 ms, because longer ones would delay a failover. */
    private static final Backoff RETRIES =
            Backoff.between(Duration.ofMillis(RETRY_PAUSE_MILLIS), Duration.ofMillis(200));

    /** How many auth tokens a request may try: the cached one, a newer one, and one from its own login. */
    static final int TOKENS_MAX = 3;
    /** After this many attempts have timed out, the whole store is assumed to be slow, not just one member. */
    private static final int SILENCES_WHEN_SLOW = 2;

    private final Endpoints endpoints;
    private final Endpoints.Lane lane;
    private final RequestTimeout timeout;
    private final AtomicInteger underWay = new AtomicInteger();

    Unary(Endpoints endpoints, Endpoints.Lane lane, RequestTimeout timeout) {
        this.lane = lane;
        this.endpoints = endpoints;
        this.timeout = timeout;
    }

    /** Sends a request that is safe to repeat. */
    <Q, A> CompletableFuture<A> ask(MethodDescriptor<Q, A> method, Q request, Metadata metadata) {
        return ask(method, attempt -> request, attempt -> metadata);
    }

    /** Supplies a value, such as the request or its headers, for each attempt. Attempts are numbered from 1. */
    interface OfAttempt<V> {
        V at(int attempt);
    }

    <Q, A> CompletableFuture<A> ask(MethodDescriptor<Q, A> method, OfAttempt<Q> request, OfAttempt<Metadata> metadata) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        if (endpoints.isClosed()) {
            answer.completeExceptionally(endpoints.closedHere());
            return answer;
        }
        if (underWay.incrementAndGet() > UNDER_WAY_MAX) {
            underWay.decrementAndGet();
            answer.completeExceptionally(new StoreException("more than " + UNDER_WAY_MAX + " requests to "
                    + endpoints.name() + " are without an answer: send fewer at once, or find out why it is slow"));
            return answer;
        }
        answer.whenComplete((value, failure) -> underWay.decrementAndGet());
        new Attempts<>(method, request, metadata, answer).next();
        return answer;
    }

    private final class Attempts<Q, A> {
        private final MethodDescriptor<Q, A> method;
        private final OfAttempt<Q> request;
        private final OfAttempt<Metadata> metadata;
        private final CompletableFuture<A> answer;
        private final Duration limit = timeout.present();
        private long endNanos = System.nanoTime() + limit.toNanos();
        private int attempt;
        private int tokens;
        private int silences;

        Attempts(
                MethodDescriptor<Q, A> method,
                OfAttempt<Q> request,
                OfAttempt<Metadata> metadata,
                CompletableFuture<A> answer) {
            this.method = method;
            this.request = request;
            this.metadata = metadata;
            this.answer = answer;
        }

        void next() {
            attempt++;
            Link link = endpoints.current(lane);
            long sentNanos = System.nanoTime();
            long leftNanos = endNanos - sentNanos;
            long attemptTimeoutNanos = Math.min(leftNanos, attemptNanos());
            ClientCall<Q, A> call = ClientInterceptors.intercept(
                            link.channel(), MetadataUtils.newAttachHeadersInterceptor(metadata.at(attempt)))
                    .newCall(
                            method,
                            CallOptions.DEFAULT.withDeadlineAfter(
                                    Math.max(1, attemptTimeoutNanos), TimeUnit.NANOSECONDS));
            ClientCalls.asyncUnaryCall(call, request.at(attempt), new StreamObserver<>() {
                private @Nullable A value;

                @Override
                public void onNext(A response) {
                    value = response;
                }

                @Override
                public void onError(Throwable failure) {
                    failed(link, sentNanos, Status.fromThrowable(failure));
                }

                @Override
                public void onCompleted() {
                    link.answered();
                    answer.complete(value);
                }
            });
        }

        /**
         * Returns the timeout of the next attempt. With several endpoints it is normally a part of the request timeout,
         * so that a frozen member is left soon. A single endpoint gets the whole timeout.
         */
        private long attemptNanos() {
            return endpoints.count() == 1 || isSlow()
                    ? limit.toNanos()
                    : timeout.least().toNanos() / 3;
        }

        /**
         * Whether the whole store seems slow, so that the next attempt gets the full request timeout. This is true only
         * after several attempts have timed out, and only if the request timeout has grown with the TTL.
         */
        private boolean isSlow() {
            return silences >= SILENCES_WHEN_SLOW && limit.compareTo(timeout.least()) > 0;
        }

        private void failed(Link link, long sentNanos, Status status) {
            if (endpoints.isClosed()) {
                answer.completeExceptionally(endpoints.closedHere());
                return;
            }
            if (EtcdSecurity.isTokenRefused(status.getDescription()) && ++tokens < TOKENS_MAX) {
                next();
                return;
            }
            if (!Refusals.isWorthRepeating(status)) {
                link.answered();
                answer.completeExceptionally(status.asRuntimeException());
                return;
            }
            link.failed(sentNanos);
            if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                silences++;
                if (silences == SILENCES_WHEN_SLOW && isSlow()) {
                    endNanos = System.nanoTime() + limit.toNanos();
                }
            }
            endpoints.leave(link);
            // The pause grows only after each full round through all endpoints.
            long pauseMillis = RETRIES.pause((attempt - 1) / endpoints.count(), ThreadLocalRandom.current())
                    .toMillis();
            if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis) < endNanos) {
                CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS)
                        .execute(this::next);
            } else {
                answer.completeExceptionally(unreachable(status, limit));
            }
        }
    }

    private StoreException unreachable(Status status, Duration limit) {
        // Omit the description of an exceeded deadline, which is only gRPC's breakdown of where the time went.
        String reason = status.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? ""
                : " (" + status.getCode()
                        + (status.getDescription() == null ? "" : ": " + status.getDescription())
                        + tlsFailure(status) + ")";
        return new StoreException(
                "the store at " + endpoints.name() + " did not answer within " + limit.toMillis() + " ms" + reason
                        + ": check that a majority of its nodes is running, and that they can reach each other",
                status.asRuntimeException());
    }

    /**
     * Returns a message suffix that begins with a comma and gives the TLS error, or an empty string if there is none.
     */
    static String tlsFailure(Status status) {
        return Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause)
                .filter(SSLException.class::isInstance)
                .map(cause -> ", TLS: " + cause.getMessage())
                .findFirst()
                .orElse("");
    }
}

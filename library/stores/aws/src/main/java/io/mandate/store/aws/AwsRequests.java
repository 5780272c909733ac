package io.mandate.store.aws;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

/**
 * Sends requests through an AWS SDK client with a timeout, and {@linkplain Repeats retries} those for which that is
 * safe. Thread-safe.
 *
 * <p>The SDK is called on a dedicated thread, because it can block for seconds while it resolves the region and
 * credentials. Its first request also loads thousands of classes, which takes two seconds on an idle host, so requests
 * get a longer timeout until one has completed.
 *
 * @param <C> the client of a service
 */
public final class AwsRequests<C> implements AutoCloseable {
    /**
     * The limit of requests in flight, which applies separately to lease requests and to other requests. Together they
     * fit the SDK's pool of 50 connections.
     */
    private static final int UNDER_WAY_MAX = 24;

    /**
     * Limits the queue of the thread that calls the SDK. {@link #UNDER_WAY_MAX} does not bound that queue: while the
     * SDK blocks, requests time out but stay queued, and new requests take their places in flight.
     */
    private static final int WAITING_MAX = 1_000;

    /** The minimum timeout of the first requests: five times what the SDK's startup takes on an idle host. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private final AwsClient<C> client;
    private final AwsFailures failures;
    private final RequestTimeout timeout;
    private final Set<Asked<?>> unanswered = ConcurrentHashMap.newKeySet();
    private final RequestSlots slots;
    private final ThreadPoolExecutor thread;
    private volatile boolean started;
    private volatile boolean closed;

    /**
     * Creates an instance with a fixed timeout, without sending a request.
     *
     * @param threadName the name of the thread that calls the SDK
     * @param client the client, which is closed when this object is closed
     */
    public AwsRequests(String threadName, AwsClient<C> client, AwsFailures failures) {
        this(threadName, client, failures, false);
    }

    /** Creates an instance whose timeout optionally {@linkplain RequestTimeout follows the TTL}. */
    public AwsRequests(String threadName, AwsClient<C> client, AwsFailures failures, boolean timeoutFollowsTtl) {
        this.client = client;
        this.failures = failures;
        this.timeout = new RequestTimeout(failures.timeout(), timeoutFollowsTtl);
        this.slots = new RequestSlots(failures.store(), UNDER_WAY_MAX, timeout);
        this.thread = IdleThread.named(threadName, WAITING_MAX);
    }

    private static AwsRequestOverrideConfiguration sentOnceWithin(Duration timeout) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(timeout)
                .apiCallAttemptTimeout(timeout.multipliedBy(2)) // The application's client may set a shorter one.
                .addPlugin(settings -> settings.overrideConfiguration(settings.overrideConfiguration()
                        .copy(changed -> changed.retryStrategy(AwsRetryStrategy.doNotRetry()))))
                .build();
    }

    /** Returns the overrides for every request, which disable the SDK's retries and set its timeout. */
    public AwsRequestOverrideConfiguration limits() {
        return sentOnceWithin(limit());
    }

    /** Returns the normal request timeout, which applies once the first request has completed. */
    public RequestTimeout timeout() {
        return timeout;
    }

    private Duration limit() {
        return started ? timeout.present() : Collections.max(List.of(timeout.present(), START_TIMEOUT));
    }

    /**
     * Sends a request that is safe to repeat. If it gets no successful response, the stage fails with a
     * {@link StoreException}.
     *
     * @param forLease whether the request has priority over requests for other records
     * @param request what the request does, for messages, such as "read an item"
     */
    public <A> CompletableFuture<A> read(boolean forLease, String request, Function<C, CompletionStage<A>> question) {
        return ask(forLease, request, new Asked<>(question, Repeats::ofRead));
    }

    /** Like {@link #read}, for a conditional write, which is retried only if it certainly had no effect. */
    public <A> CompletableFuture<A> write(boolean forLease, String request, Function<C, CompletionStage<A>> question) {
        return ask(forLease, request, new Asked<>(question, Repeats::ofWrite));
    }

    private <A> CompletableFuture<A> ask(boolean forLease, String request, Asked<A> asked) {
        Duration limit = limit();
        unanswered.add(asked);
        if (closed) {
            asked.answer.completeExceptionally(closed());
        }
        slots.send(forLease, asked.answer, asked::enqueue);
        return asked.answer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).handle((value, failure) -> {
            unanswered.remove(asked);
            if (failure == null) {
                return value;
            }
            if (!(failure instanceof TimeoutException || failure instanceof ApiCallTimeoutException)) {
                throw failures.of(request, failure, client.mayLackTls());
            }
            String awaited = client.awaitedCredentials();
            Throwable earlier = asked.earlierFailure;
            throw earlier != null && awaited.isEmpty()
                    ? failures.of(request, earlier, client.mayLackTls())
                    : failures.late(request, limit, asked.sent, awaited, failure);
        });
    }

    private StoreException closed() {
        return new StoreException("the connection to " + failures.store() + " was closed here: open another one");
    }

    private final class Asked<A> {
        final CompletableFuture<A> answer = new CompletableFuture<>();
        private final Function<C, CompletionStage<A>> question;
        private final Predicate<Throwable> repeats;
        volatile boolean sent;
        volatile @Nullable Throwable earlierFailure;
        /**
         * The number of attempts so far. It needs no lock, because an attempt begins only after the previous one has
         * ended.
         */
        private int attempts;

        Asked(Function<C, CompletionStage<A>> question, Predicate<Throwable> repeats) {
            this.question = question;
            this.repeats = repeats;
        }

        void enqueue() {
            try {
                thread.execute(this::send);
            } catch (RejectedExecutionException full) {
                answer.completeExceptionally(
                        closed
                                ? closed()
                                : new StoreException(WAITING_MAX + " requests to " + failures.store()
                                        + " wait for its client: see whether its credentials provider hangs"));
            }
        }

        private void send() {
            if (answer.isDone()) {
                return;
            }
            attempts++;
            try {
                CompletionStage<A> attempt = question.apply(client.get());
                sent = true;
                attempt.whenComplete(this::ended);
            } catch (RuntimeException | Error failure) {
                answer.completeExceptionally(failure);
            }
        }

        private void ended(A value, @Nullable Throwable wrapped) {
            if (wrapped == null) {
                started = true;
                answer.complete(value);
                return;
            }
            Throwable failure = Causes.unwrap(wrapped);
            if (Repeats.refusesCredentials(failure)) {
                client.credentialsRefused();
            }
            if (attempts < Repeats.ATTEMPTS_MAX && repeats.test(failure)) {
                earlierFailure = failure;
                long pauseMillis = Repeats.pauseMillisAfter(failure, attempts);
                CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(this::enqueue);
            } else {
                started = true;
                answer.completeExceptionally(failure);
            }
        }
    }

    /** Fails all open requests and closes the client, waiting for at most one request timeout. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        unanswered.forEach(asked -> asked.answer.completeExceptionally(closed()));
        thread.getQueue().clear();
        thread.execute(client::close);
        thread.shutdown();
        try {
            thread.awaitTermination(failures.timeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

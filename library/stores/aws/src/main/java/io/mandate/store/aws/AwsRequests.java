package io.mandate.store.aws;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.StoreException;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;

/**
 * Sends requests with a client of the AWS SDK, each within a time limit. Thread-safe.
 *
 * <p>The SDK blocks while it looks for a region and for credentials, now and then for seconds. So it is called on a
 * thread of this class, which ends when there is nothing to do.
 *
 * @param <C> the client of a service
 */
public final class AwsRequests<C> implements AutoCloseable {
    /** For leases, and as many for other records: together they fit into the SDK's default pool of 50 connections. */
    private static final int UNDER_WAY_MAX = 24;

    /** While the SDK blocks, requests time out and their slots go to the next ones. */
    private static final int WAITING_MAX = 1_000;

    private static final long IDLE_SECONDS_MAX = 10;

    private static final class Asked<A> {
        final CompletableFuture<A> answer = new CompletableFuture<>();
        volatile boolean sent;
    }

    private final AwsClient<C> client;
    private final AwsFailures failures;
    private final long timeoutMillis;
    private final AwsRequestOverrideConfiguration limits;
    private final AwsRequestOverrideConfiguration sentOnce;
    private final Set<Asked<?>> unanswered = ConcurrentHashMap.newKeySet();
    private final RequestSlots slots;
    private final ThreadPoolExecutor thread;
    private volatile boolean closed;

    /**
     * Sends nothing yet.
     *
     * @param threadName of the one that calls the SDK
     * @param client closed with this
     */
    public AwsRequests(String threadName, AwsClient<C> client, AwsFailures failures) {
        this.client = client;
        this.failures = failures;
        this.timeoutMillis = failures.timeout().toMillis();
        this.slots = new RequestSlots(failures.store(), UNDER_WAY_MAX, failures.timeout());
        this.limits = AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(failures.timeout())
                .build();
        this.sentOnce = limits.toBuilder()
                .addPlugin(settings -> settings.overrideConfiguration(settings.overrideConfiguration()
                        .copy(changed -> changed.retryStrategy(AwsRetryStrategy.doNotRetry()))))
                .build();
        this.thread = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS_MAX, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                    Thread created = new Thread(task, threadName);
                    created.setDaemon(true);
                    return created;
                });
        thread.allowCoreThreadTimeOut(true);
    }

    /** For requests that read: makes the SDK give up a request that nobody waits for any more. */
    public AwsRequestOverrideConfiguration limits() {
        return limits;
    }

    /** For requests that write: also keeps the SDK from repeating them, which would be refused by the first attempt. */
    public AwsRequestOverrideConfiguration sentOnce() {
        return sentOnce;
    }

    /**
     * Sends a request; without an answer that the question accepts, the stage fails with a {@link StoreException}.
     *
     * @param request in messages, such as "write an item"
     */
    public <A> CompletableFuture<A> ask(String request, Function<C, CompletionStage<A>> question) {
        return ask(false, request, question);
    }

    /** As {@link #ask(String, Function)}; a request for a lease goes before those for other records. */
    public <A> CompletableFuture<A> ask(boolean forLease, String request, Function<C, CompletionStage<A>> question) {
        Asked<A> asked = new Asked<>();
        unanswered.add(asked);
        if (closed) {
            asked.answer.completeExceptionally(closed());
        }
        slots.send(forLease, asked.answer, () -> {
            try {
                thread.execute(() -> send(question, asked));
            } catch (RejectedExecutionException full) {
                asked.answer.completeExceptionally(
                        closed
                                ? closed()
                                : new StoreException(WAITING_MAX + " requests to " + failures.store()
                                        + " wait for its client: see whether its credentials provider hangs"));
            }
        });
        return asked.answer.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS).handle((value, failure) -> {
            unanswered.remove(asked);
            if (failure == null) {
                return value;
            }
            throw failures.of(request, asked.sent, failure);
        });
    }

    private StoreException closed() {
        return new StoreException("the connection to " + failures.store() + " was closed here: open another one");
    }

    private <A> void send(Function<C, CompletionStage<A>> question, Asked<A> asked) {
        if (asked.answer.isDone()) {
            return;
        }
        try {
            CompletionStage<A> answer = question.apply(client.get());
            asked.sent = true;
            answer.whenComplete((value, failure) -> {
                if (failure == null) {
                    asked.answer.complete(value);
                } else {
                    asked.answer.completeExceptionally(Causes.unwrap(failure));
                }
            });
        } catch (RuntimeException | Error failure) {
            asked.answer.completeExceptionally(failure);
        }
    }

    /** Waits until the client is closed, for the time of a request at most. */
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
            thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

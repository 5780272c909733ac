package io.mandate.cli.connect;

import io.mandate.election.store.StoreException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Retries requests to a store that time out. The first request of a process often times out, because it loads a driver,
 * logs in and connects. A timeout is recognised by how long the request took, since each driver has its own exceptions.
 * Other failures are not retried. Confined to one thread.
 */
public final class TimeoutRetries {
    private static final int ATTEMPTS_MIN = 3;
    private static final Duration WAIT_MIN = Duration.ofSeconds(30);

    private final Duration timeout;
    private final PrintWriter notices;
    private final LongSupplier clockNanos;
    private int timeouts;

    /**
     * Creates the retries for one store.
     *
     * @param timeout the request timeout with which the store was opened
     * @param notices receives a line at the first timeout
     */
    public TimeoutRetries(Duration timeout, PrintWriter notices) {
        this(timeout, notices, System::nanoTime);
    }

    /** As above, with another clock. */
    public TimeoutRetries(Duration timeout, PrintWriter notices, LongSupplier clockNanos) {
        this.timeout = timeout;
        this.notices = notices;
        this.clockNanos = clockNanos;
    }

    /**
     * Sends a request and returns its answer, retrying after timeouts. The request must be safe to send again.
     *
     * @throws StoreException if it fails otherwise, or has timed out at least 3 times and for 30 seconds
     */
    public <A> A answer(Supplier<? extends CompletionStage<A>> request) throws InterruptedException {
        long beginNanos = clockNanos.getAsLong();
        for (int attempt = 1; ; attempt++) {
            long sentNanos = clockNanos.getAsLong();
            try {
                return once(request.get());
            } catch (StoreException failed) {
                long nowNanos = clockNanos.getAsLong();
                // A failure after three quarters of the timeout counts as a timeout, because adapters give up a request
                // that has waited so long in their queue.
                if (nowNanos - sentNanos < timeout.toNanos() / 4 * 3) {
                    throw failed;
                }
                if (attempt >= ATTEMPTS_MIN && nowNanos - beginNanos >= WAIT_MIN.toNanos()) {
                    throw new StoreException(
                            "a request has timed out " + attempt + " times in a row, with a timeout of "
                                    + timeout.toMillis() + " ms. The last time: " + failed.getMessage(),
                            failed);
                }
                countTimeout();
            }
        }
    }

    /**
     * Waits for the answer to a request, without a retry. The store's own timeout bounds the wait.
     *
     * @throws StoreException if the request fails
     */
    public static <A> A once(CompletionStage<A> request) throws InterruptedException {
        try {
            return request.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof StoreException cause
                    ? cause
                    : new IllegalStateException("a request failed in an unexpected way", failed.getCause());
        }
    }

    /** How many requests were repeated. */
    public int timeouts() {
        return timeouts;
    }

    private void countTimeout() {
        if (timeouts++ == 0) {
            notices.println("mandate: a request to the store has timed out after " + timeout.toMillis()
                    + " ms; trying again for " + WAIT_MIN.toSeconds() + " s");
            notices.flush();
        }
    }
}

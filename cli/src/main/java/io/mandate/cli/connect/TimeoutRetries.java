package io.mandate.cli.connect;

import io.mandate.election.store.StoreException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Repeats requests to a store that time out. The first one of a process often does, because it loads a driver, logs in
 * and connects. A failure counts as a timeout by the time that it took, since each driver has its own exceptions. Other
 * failures are not repeated. Confined to one thread.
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
     * @param timeout with which the store was opened
     * @param notices is told of the first timeout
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
     * The answer to a request, which must bear being sent again.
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
                // Adapters give up a request that has waited in their queue for three quarters of the timeout.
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
     * Waits for an answer, for which the store has a time limit.
     *
     * @throws StoreException if there is none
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

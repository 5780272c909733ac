package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of an outbox when a test says so. The outbox must not be started; in Spring Boot, set
 * {@code mandate.outbox.deliver=false}. The handlers run on other threads, so they see only what the test has
 * committed.
 *
 * @apiNote For applications.
 */
public final class OutboxChecks {
    private static final int CALLS_MAX = 100_000;
    private static final Duration EVICTION_MAX = Duration.ofSeconds(30);

    private final Outbox outbox;
    private final Parts parts;

    private OutboxChecks(Outbox outbox) {
        this.outbox = outbox;
        this.parts = outbox.parts;
    }

    /** Returns the checks of an outbox that is not started. */
    public static OutboxChecks of(Outbox outbox) {
        if (outbox.isStarted()) {
            throw new IllegalStateException("the outbox delivers by itself, and would race with the test: set"
                    + " mandate.outbox.deliver=false, or do not start it");
        }
        return new OutboxChecks(outbox);
    }

    /**
     * Delivers all due messages one by one, also those that their handlers send, and returns how many there were.
     *
     * @throws AssertionError at the end, with the first failure of a handler as its cause. That message waits for its
     *     retry
     */
    public int deliverDue() {
        List<Throwable> failures = new ArrayList<>();
        int calls = 0;
        for (Optional<Call> next = begin(null); next.isPresent(); next = begin(null)) {
            next.get().finish().ifPresent(failures::add);
            if (++calls == CALLS_MAX) {
                throw new AssertionError("the handlers have sent " + CALLS_MAX + " messages, and go on");
            }
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.size() + " of " + calls + " messages have failed", failures.getFirst());
        }
        return calls;
    }

    /** Makes the messages due that wait for their time or for a retry. */
    public OutboxChecks skipWaits() {
        parts.ask(parts.claims()::makeAllDue);
        return this;
    }

    /**
     * Begins to deliver one due message, and returns when its handler is paused at a step, as if its process had
     * frozen.
     *
     * @throws AssertionError if no message is due, or its handler has ended without that step
     */
    public Call pauseAt(Delivery.Step step) {
        Call call = begin(step).orElseThrow(() -> new AssertionError("no message is due"));
        if (!call.isPaused.join()) {
            throw new AssertionError(
                    "the handler has ended without reaching " + step,
                    call.finish().orElse(null));
        }
        return call;
    }

    private Optional<Call> begin(Delivery.@Nullable Step pause) {
        for (Handler<?> handler : outbox.handlers()) {
            for (State state : State.WAITING) {
                Lane lane = new Lane(handler, state, new SplittableRandom());
                List<Claim> claims = parts.ask(
                                connection -> parts.claims().claim(connection, lane.wanted(1), List.of()))
                        .claims();
                if (!claims.isEmpty()) {
                    return Optional.of(new Call(lane, claims.getFirst(), pause));
                }
            }
        }
        return Optional.empty();
    }

    /** A handler that is paused. Closing it lets the handler go on, and waits for its end. */
    public final class Call implements AutoCloseable {
        private final CompletableFuture<Boolean> isPaused = new CompletableFuture<>();
        private final CompletableFuture<Boolean> goesOn = new CompletableFuture<>();
        private final CompletableFuture<Attempt> ended = new CompletableFuture<>();
        private final Claim claim;

        private Call(Lane lane, Claim claim, Delivery.@Nullable Step pause) {
            this.claim = claim;
            ended.thenRun(() -> isPaused.complete(false));
            new Attempt(
                            parts,
                            lane,
                            claim,
                            System.nanoTime(),
                            step -> {
                                if (step == pause && isPaused.complete(true)) {
                                    goesOn.join();
                                }
                            },
                            ended::complete)
                    .start();
        }

        /**
         * Lets the lease run out, and delivers the message again as another instance would, with all else that is due.
         */
        public void replace() {
            long endNanos = System.nanoTime() + EVICTION_MAX.toNanos();
            // An ended session keeps its rows until it has rolled back.
            while (!parts.ask(
                    connection -> parts.leases().takeBack(connection, claim, Retries.afterLostLease(claim)))) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new AssertionError(
                            "the paused attempt has been replaced already, or its session cannot be ended");
                }
            }
            deliverDue();
        }

        private Optional<Throwable> finish() {
            goesOn.complete(true);
            Attempt attempt = ended.join();
            boolean hasReturned = attempt.outcome().result() == Attempt.Result.RETURNED;
            parts.ask(connection -> {
                attempt.storeUnlessReturned(connection);
                parts.outcomes().finish(connection, hasReturned ? List.of(claim) : List.of());
                return true;
            });
            return Optional.ofNullable(attempt.outcome().failure());
        }

        @Override
        public void close() {
            var _ = finish();
        }
    }
}

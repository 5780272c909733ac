package io.mandate.election.guard.http;

import io.mandate.election.guard.OutcomeUnknownException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Performs the I/O of an {@link ObjectOperation}, blocking or asynchronously: sends each HTTP request that the
 * operation asks for, and passes the reply back until the operation is done. Thread-safe.
 */
final class ObjectExchange {
    private final ObjectWire wire;
    private final Executor executor;

    ObjectExchange(ObjectWire wire, Executor executor) {
        this.wire = wire;
        this.executor = executor;
    }

    /** Runs the operation on the calling thread, and blocks until it is done. */
    <R> R run(ObjectOperation<R> operation) throws InterruptedException {
        Step<R> step = operation.begin(System.nanoTime());
        while (step instanceof Step.Send<R> send) {
            Reply reply;
            try {
                TimeUnit.NANOSECONDS.sleep(send.pauseNanos());
                reply = await(wire.send(send.request()));
            } catch (InterruptedException interrupted) {
                OutcomeUnknownException unknown = operation.givenUp().orElse(null);
                if (unknown == null) {
                    throw interrupted;
                }
                Thread.currentThread().interrupt();
                throw unknown;
            }
            // Check for an interrupt, which the wait ignores if the reply has already arrived. Stop only if nothing can
            // have been written.
            if (Thread.currentThread().isInterrupted() && operation.givenUp().isEmpty() && Thread.interrupted()) {
                throw new InterruptedException();
            }
            step = operation.next(reply, System.nanoTime());
        }
        return ((Step.Done<R>) step).result();
    }

    static Reply await(CompletableFuture<Reply> sent) throws InterruptedException {
        try {
            return sent.get();
        } catch (InterruptedException interrupted) {
            sent.cancel(true);
            throw interrupted;
        } catch (ExecutionException defect) {
            throw new AssertionError(defect.getCause());
        }
    }

    /**
     * Runs the operation asynchronously on the executor, one step at a time. Cancelling the future stops the operation,
     * but a write that was already sent may still take effect.
     */
    <R> CompletableFuture<R> start(ObjectOperation<R> operation) {
        Running<R> running = new Running<>(operation);
        executor.execute(() -> running.advance(() -> operation.begin(System.nanoTime())));
        running.result.whenComplete((done, failure) -> running.stop());
        return running.result;
    }

    private final class Running<R> {
        private final ObjectOperation<R> operation;
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private volatile @Nullable CompletableFuture<Reply> sent;

        Running(ObjectOperation<R> operation) {
            this.operation = operation;
        }

        void advance(Supplier<Step<R>> next) {
            if (result.isDone()) {
                return;
            }
            try {
                Step<R> step = next.get();
                if (step instanceof Step.Send<R> send) {
                    CompletableFuture.delayedExecutor(send.pauseNanos(), TimeUnit.NANOSECONDS, executor)
                            .execute(() -> send(send.request()));
                } else {
                    result.complete(((Step.Done<R>) step).result());
                }
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        }

        private void send(ObjectRequest request) {
            if (result.isDone()) {
                return;
            }
            try {
                CompletableFuture<Reply> reply = wire.send(request);
                sent = reply;
                reply.whenCompleteAsync(
                        (answer, defect) -> {
                            if (defect == null) {
                                advance(() -> operation.next(answer, System.nanoTime()));
                            } else {
                                result.completeExceptionally(defect);
                            }
                        },
                        executor);
                if (result.isDone()) {
                    stop();
                }
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        }

        void stop() {
            CompletableFuture<Reply> reply = sent;
            if (reply != null) {
                reply.cancel(true);
            }
        }
    }
}

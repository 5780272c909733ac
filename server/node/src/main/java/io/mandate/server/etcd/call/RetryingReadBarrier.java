package io.mandate.server.etcd.call;

import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A linearizable read barrier that is retried until it passes, the call ends, or this node stops. Lock and Campaign
 * calls use it: they wait without a timeout, and must not fail just because the store has no leader at the moment when
 * they reach the front of the queue. Thread-safe.
 */
public final class RetryingReadBarrier {
    private static final long RETRY_MILLIS = 100;
    private static final Executor RETRY_EXECUTOR =
            CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private final Replica replica;

    public RetryingReadBarrier(Replica replica) {
        this.replica = replica;
    }

    /**
     * Completes once the barrier has passed.
     *
     * @param caller a future that is done once the caller has stopped waiting, which ends the retries
     */
    public CompletableFuture<Void> passed(CompletableFuture<?> caller) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        attempt(caller, passed);
        return passed;
    }

    private void attempt(CompletableFuture<?> caller, CompletableFuture<Void> passed) {
        replica.readBarrier().whenComplete((read, failure) -> {
            if (failure == null) {
                passed.complete(null);
            } else if (caller.isDone() || !isTransient(failure)) {
                passed.completeExceptionally(failure);
            } else {
                RETRY_EXECUTOR.execute(() -> attempt(caller, passed));
            }
        });
    }

    private static boolean isTransient(Throwable failure) {
        ReplicationException.Kind kind = ReplicationException.kindOf(failure);
        return kind != null
                && switch (kind) {
                    case NO_LEADER, LEADER_CHANGED, TIMED_OUT, TOO_MANY_REQUESTS -> true;
                    default -> false;
                };
    }
}

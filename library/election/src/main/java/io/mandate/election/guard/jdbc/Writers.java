package io.mandate.election.guard.jdbc;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Queues for the writes of one guard. The fence's row would make writers wait anyway; here they wait without a
 * connection each, and do not fail each other's snapshots. Thread-safe.
 */
final class Writers {
    private static final class Queue {
        final ReentrantLock turn = new ReentrantLock(true);
        int writers;
    }

    private final Map<Long, Queue> queues = new HashMap<>();

    synchronized boolean isCurrentThreadWriting() {
        return queues.values().stream().anyMatch(queue -> queue.turn.isHeldByCurrentThread());
    }

    /** Waits for the writers that came to this queue before. Unless it returns false, {@link #leave} must follow. */
    boolean enter(long queue, Duration timeout) throws InterruptedException {
        ReentrantLock turn = join(queue);
        boolean entered = false;
        try {
            entered = turn.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return entered;
        } finally {
            if (!entered) {
                leave(queue);
            }
        }
    }

    private synchronized ReentrantLock join(long queue) {
        Queue joined = queues.computeIfAbsent(queue, first -> new Queue());
        joined.writers++;
        return joined.turn;
    }

    synchronized void leave(long queue) {
        queues.computeIfPresent(queue, (same, left) -> {
            if (left.turn.isHeldByCurrentThread()) {
                left.turn.unlock();
            }
            return --left.writers == 0 ? null : left;
        });
    }
}

package io.mandate.election.guard.jdbc;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * In-process FIFO queues that serialize the writes of one {@link JdbcGuard}. The lock on the fence row would serialize
 * them anyway, but here they wait without holding a connection, and cause no serialization failures for each other.
 * Thread-safe.
 */
final class Writers {
    private static final class Queue {
        final ReentrantLock lock = new ReentrantLock(true);
        int writers;
    }

    private final Map<Long, Queue> queues = new HashMap<>();

    synchronized boolean isCurrentThreadWriting() {
        return queues.values().stream().anyMatch(queue -> queue.lock.isHeldByCurrentThread());
    }

    /**
     * Waits for the earlier writers in this queue, and returns false on a timeout. After true, the caller must call
     * {@link #leave}.
     */
    boolean enter(long queue, Duration timeout) throws InterruptedException {
        ReentrantLock lock = join(queue);
        boolean entered = false;
        try {
            entered = lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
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
        return joined.lock;
    }

    synchronized void leave(long queue) {
        queues.computeIfPresent(queue, (same, left) -> {
            if (left.lock.isHeldByCurrentThread()) {
                left.lock.unlock();
            }
            return --left.writers == 0 ? null : left;
        });
    }
}

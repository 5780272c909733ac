package io.mandate.store.jdbc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the worker threads of {@link Requests}, and decides when another one may start. Not thread-safe.
 *
 * <p>A connection attempt can hang forever in a driver without timeouts. So an overdue worker no longer counts against
 * the limit, and another one replaces it. While the database is unresponsive, replacements start one at a time, each
 * after a pause of half the outage's length so far. An outage of a minute thus costs a dozen threads, and an outage of
 * a day about thirty.
 */
final class Workers {
    /** The limit of all workers, including overdue ones. */
    static final int THREADS_MAX = 64;

    /** What a worker does. */
    enum Task {
        CONNECT,
        LEASES,
        KEYS,
        /** The worker holds a connection that nobody needs, and pauses until a request arrives. */
        REST,
        GIVE_BACK
    }

    /** One use of a connection, from the wait for it until it is given back. */
    static final class Worker {
        private final long startNanos;
        private Task task = Task.CONNECT;
        private long busySinceNanos;
        private long deadlineNanos;
        private boolean unansweredSinceStart = true;

        private Worker(long startNanos, long deadlineNanos) {
            this.startNanos = startNanos;
            this.busySinceNanos = startNanos;
            this.deadlineNanos = deadlineNanos;
        }

        void begin(Task next, long untilNanos) {
            task = next;
            deadlineNanos = untilNanos;
        }

        void rest() {
            task = Task.REST;
        }

        void resume(Task next, long nowNanos) {
            task = next;
            busySinceNanos = nowNanos;
        }

        boolean isOverdue(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }
    }

    private final int activeMax;
    private final long timeoutNanos;
    /** All workers, with the oldest first. */
    private final List<Worker> all = new ArrayList<>();

    /**
     * Creates an instance without workers.
     *
     * @param activeMax the limit of workers that are not overdue
     */
    Workers(int activeMax, long timeoutNanos) {
        this.activeMax = activeMax;
        this.timeoutNanos = timeoutNanos;
    }

    /** Returns the number of workers that perform this task and are not overdue. */
    int count(Task task, long nowNanos) {
        return (int) all.stream()
                .filter(worker -> worker.task == task && !worker.isOverdue(nowNanos))
                .count();
    }

    /** Returns the number of workers that are not overdue. */
    int active(long nowNanos) {
        return (int) all.stream().filter(worker -> !worker.isOverdue(nowNanos)).count();
    }

    /** Whether a worker that is neither resting nor overdue has been busy for at least {@code nanos}. */
    boolean hasSlowOne(long nanos, long nowNanos) {
        return all.stream()
                .anyMatch(worker -> worker.task != Task.REST
                        && !worker.isOverdue(nowNanos)
                        && nowNanos - worker.busySinceNanos >= nanos);
    }

    boolean mayStart(long nowNanos) {
        if (isFull() || active(nowNanos) >= activeMax) {
            return false;
        }
        for (Worker first : all) {
            if (first.unansweredSinceStart && first.isOverdue(nowNanos)) {
                Worker last = all.getLast();
                long pauseNanos = Math.max(timeoutNanos, (last.startNanos - first.startNanos) / 2);
                return nowNanos - last.startNanos >= pauseNanos;
            }
        }
        return true;
    }

    Worker start(long nowNanos) {
        Worker worker = new Worker(nowNanos, nowNanos + timeoutNanos);
        all.add(worker);
        return worker;
    }

    /**
     * Records that the database has answered a worker, so that the workers that still hang no longer count as signs of
     * an outage.
     */
    void answered() {
        all.forEach(worker -> worker.unansweredSinceStart = false);
    }

    void end(Worker worker) {
        all.remove(worker);
    }

    /** Returns the only worker, or null unless there is exactly one. */
    @Nullable
    Worker sole() {
        return all.size() == 1 ? all.getFirst() : null;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean isFull() {
        return all.size() >= THREADS_MAX;
    }
}

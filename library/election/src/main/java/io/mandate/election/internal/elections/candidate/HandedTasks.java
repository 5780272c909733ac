package io.mandate.election.internal.elections.candidate;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The unfinished tasks that the work of one term has given to other threads under a session guard. Thread-safe. */
final class HandedTasks {
    /**
     * The tasks that have not begun. The references are weak, because an executor may drop a task, and says so to
     * nobody.
     */
    private final Set<Task<?>> queued = Collections.newSetFromMap(new WeakHashMap<>());

    private int running;

    /** @param schedule tells when the task is due; null if it is due at once */
    synchronized <T extends @Nullable Object> Callable<T> add(Callable<T> work, @Nullable ScheduledFuture<?> schedule) {
        Task<T> task = new Task<>(work, schedule);
        queued.add(task);
        return task;
    }

    /** Whether a task is running, or is due within this time. */
    synchronized boolean anyWithin(long nanos) {
        return running > 0 || dueWithin(nanos).findAny().isPresent();
    }

    /** Returns how many tasks are running or due. */
    synchronized long count() {
        return running + dueWithin(0).count();
    }

    private Stream<Task<?>> dueWithin(long nanos) {
        return queued.stream()
                .filter(task -> task.schedule == null
                        || (!task.schedule.isDone() && task.schedule.getDelay(TimeUnit.NANOSECONDS) <= nanos));
    }

    private synchronized void began(Task<?> task) {
        queued.remove(task);
        running++;
    }

    private synchronized void ended() {
        running--;
    }

    private final class Task<T extends @Nullable Object> implements Callable<T> {
        private final Callable<T> work;
        private final @Nullable ScheduledFuture<?> schedule;

        Task(Callable<T> work, @Nullable ScheduledFuture<?> schedule) {
            this.work = work;
            this.schedule = schedule;
        }

        @Override
        public T call() throws Exception {
            began(this);
            try {
                return work.call();
            } finally {
                ended();
            }
        }
    }
}

package io.mandate.election.internal.elections.candidate;

import io.mandate.election.spi.jdbc.TaskSubmission;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The unfinished tasks that the work of one term has given to other threads under a session guard. Thread-safe. */
final class HandedTasks {
    /**
     * The tasks that have not begun. The references are weak, because an executor may drop a task, and says so to
     * nobody.
     */
    private final Set<Task<?>> queued = Collections.newSetFromMap(new WeakHashMap<>());

    /** The running tasks, each with the number of threads that run it. */
    private final Map<Task<?>, Integer> running = new HashMap<>();

    synchronized <T extends @Nullable Object> Callable<T> add(Callable<T> work, TaskSubmission submission) {
        Task<T> task = new Task<>(work, submission);
        queued.add(task);
        return task;
    }

    /** Whether a task is running, or is due within this time. */
    synchronized boolean anyWithin(Duration time) {
        return unfinished(time).findAny().isPresent();
    }

    /** Whether a task is running or will be due, for which its executor would still wait after so long a wait. */
    synchronized boolean anyAwaitedAfter(Duration waited) {
        return running.keySet().stream()
                        .anyMatch(task -> task.submission.awaitedFor().compareTo(waited) > 0)
                || queued.stream()
                        .anyMatch(task -> task.submission.awaitedFor().compareTo(waited) > 0
                                && task.isDueWithin(task.submission.awaitedFor().minus(waited)));
    }

    /** Returns how many tasks are running or due. */
    synchronized long count() {
        return unfinished(Duration.ZERO).count();
    }

    private Stream<Task<?>> unfinished(Duration dueWithin) {
        return Stream.concat(running.keySet().stream(), queued.stream().filter(task -> task.isDueWithin(dueWithin)));
    }

    private synchronized void began(Task<?> task) {
        queued.remove(task);
        running.merge(task, 1, Integer::sum);
    }

    private synchronized void ended(Task<?> task) {
        running.computeIfPresent(task, (same, threads) -> threads == 1 ? null : threads - 1);
    }

    private final class Task<T extends @Nullable Object> implements Callable<T> {
        private final Callable<T> work;
        private final TaskSubmission submission;

        /** The time of the submission by the clock that executors use, which is not the event loop's. */
        private final long submittedNanos = System.nanoTime();

        Task(Callable<T> work, TaskSubmission submission) {
            this.work = work;
            this.submission = submission;
        }

        boolean isDueWithin(Duration time) {
            return submission.delay().compareTo(time.plusNanos(System.nanoTime() - submittedNanos)) <= 0
                    && !submission.isCancelled().getAsBoolean();
        }

        @Override
        public T call() throws Exception {
            began(this);
            try {
                return work.call();
            } finally {
                ended(this);
            }
        }
    }
}

package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Wraps an event loop with what {@link StoreLoop} needs to protect its lease: urgent tasks that skip the queue, a hook
 * before every task so that a backlog cannot delay a renewal, and a callback for any exception that a task throws.
 * Thread-safe.
 */
final class SupervisedLoop implements Scheduler {
    /** The callbacks around each task. They are called on the loop. */
    interface Supervisor {
        /** Called before every task. */
        void beforeTask();

        /** Called when a task has thrown. Afterwards the exception is rethrown to the thread's handler. */
        void failed(Throwable defect);
    }

    private final Scheduler inner;
    private final Supervisor supervisor;
    private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();

    SupervisedLoop(Scheduler inner, Supervisor supervisor) {
        this.inner = inner;
        this.supervisor = supervisor;
    }

    @Override
    public Moment now() {
        return inner.now();
    }

    @Override
    public void execute(Runnable task) {
        inner.execute(() -> run(task));
    }

    /** Runs a task before all ordinary tasks that are queued. */
    void executeFirst(Runnable task) {
        urgent.add(task);
        execute(() -> {});
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        Planned planned = new Planned(task);
        Timer timer = inner.schedule(delayNanos, () -> run(planned));
        return () -> {
            planned.cancelled = true;
            timer.cancel();
        };
    }

    @Override
    public void repeatUntil(CompletableFuture<?> done, long delayNanos, Runnable task) {
        inner.repeatUntil(done, delayNanos, task);
    }

    /** A timer's task with its own cancellation flag, because an urgent task that runs just before it may cancel it. */
    private static final class Planned implements Runnable {
        private final Runnable task;
        volatile boolean cancelled;

        Planned(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!cancelled) {
                task.run();
            }
        }
    }

    private void run(Runnable task) {
        try {
            supervised(this::runUrgentTasks);
        } finally {
            supervised(task);
        }
    }

    private void runUrgentTasks() {
        for (Runnable next = urgent.poll(); next != null; next = urgent.poll()) {
            next.run();
        }
        supervisor.beforeTask();
    }

    private void supervised(Runnable task) {
        try {
            task.run();
        } catch (Throwable defect) {
            supervisor.failed(defect);
            throw defect;
        }
    }

    @Override
    public void close() {
        inner.close();
    }
}

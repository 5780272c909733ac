package io.mandate.election.internal.threads;

import io.mandate.election.spi.retry.LogText;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs users' code, and never on the loop that submits it: a task that the chosen executor rejects, or would run on the
 * submitting thread, runs on a thread of the library instead. A leader whose executor is full must still learn that it
 * does not lead. Thread-safe.
 */
public final class UserCodeExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(UserCodeExecutor.class);

    public static final String REMEDY = "give the executor a thread for each running term";

    private static final long NO_THREAD_PAUSE_NANOS = 100_000_000;

    private final Executor chosen;
    private final Executor workers;
    private final Executor submitter;

    /** Takes the submitter's tasks that the chosen executor does not. */
    private final Executor fallback;

    private UserCodeExecutor(Executor chosen, Executor workers, Executor submitter, Executor fallback) {
        this.chosen = chosen;
        this.workers = workers;
        this.fallback = fallback;
        this.submitter = submitter;
    }

    /**
     * For an executor that never blocks its caller. If no thread can be started for a task, {@link #execute} throws.
     *
     * @param workers never rejects a task, and never runs it on the submitting thread
     */
    public static UserCodeExecutor direct(Executor chosen, Executor workers) {
        return new UserCodeExecutor(chosen, workers, Runnable::run, workers);
    }

    /**
     * For an executor that may block its caller, which would stop a loop's renewals. A worker therefore calls it, in
     * the order of the tasks. That worker has nobody to throw to, so it waits if no thread can be started for a task.
     */
    public static UserCodeExecutor throughWorker(Executor chosen, Executor workers) {
        return new UserCodeExecutor(
                chosen, workers, new SerialExecutor(workers, Integer.MAX_VALUE), task -> awaitThread(workers, task));
    }

    private static void awaitThread(Executor workers, Runnable task) {
        while (true) {
            try {
                workers.execute(task);
                return;
            } catch (OutOfMemoryError noThread) {
                LockSupport.parkNanos(NO_THREAD_PAUSE_NANOS);
            }
        }
    }

    @Override
    public void execute(Runnable task) {
        Submitted submitted = new Submitted(task);
        try {
            submitter.execute(() -> submit(submitted));
        } catch (OutOfMemoryError noThread) {
            // The caller takes the task as refused, although it may still be queued.
            submitted.hasBegun.set(true);
            throw noThread;
        }
    }

    private void submit(Submitted submitted) {
        submitted.by = Thread.currentThread();
        try {
            chosen.execute(submitted);
        } catch (RuntimeException | Error rejected) {
            LOG.warn("executor-refused cause=\"{}\" remedy=\"{}\"", LogText.escaped(rejected.getMessage()), REMEDY);
            fallback.execute(submitted::runOnce);
        } finally {
            submitted.by = null;
        }
    }

    /** Whether the application has chosen the executor, which may then lack a thread. */
    public boolean isChosen() {
        return chosen != workers;
    }

    /** Runs a task on a thread of the library, because the chosen executor has no thread for it. */
    public void executeElsewhere(Runnable task) {
        workers.execute(task);
    }

    /**
     * A task that remembers the submitting thread during the submission, to detect an executor that runs it on that
     * thread.
     */
    private final class Submitted implements Runnable {
        private final Runnable task;
        private final AtomicBoolean hasBegun = new AtomicBoolean();
        private volatile @Nullable Thread by;

        Submitted(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (Thread.currentThread() == by) {
                fallback.execute(this::runOnce);
            } else {
                runOnce();
            }
        }

        /** A pool may throw after it has queued the task, as when it cannot start a thread. */
        void runOnce() {
            if (hasBegun.compareAndSet(false, true)) {
                task.run();
            }
        }
    }
}

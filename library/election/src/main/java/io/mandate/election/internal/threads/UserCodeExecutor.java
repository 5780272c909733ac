package io.mandate.election.internal.threads;

import io.mandate.election.spi.retry.LogText;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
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

    private final Executor chosen;
    private final Executor fallback;
    private final Executor submitter;

    /**
     * @param fallback never rejects a task, and never runs it on the submitting thread
     * @param submitter calls the chosen executor, which may block. It must keep the order of the tasks
     */
    public UserCodeExecutor(Executor chosen, Executor fallback, Executor submitter) {
        this.chosen = chosen;
        this.fallback = fallback;
        this.submitter = submitter;
    }

    @Override
    public void execute(Runnable task) {
        submitter.execute(() -> submit(task));
    }

    private void submit(Runnable task) {
        Submitted submitted = new Submitted(task);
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
        return chosen != fallback;
    }

    /** Runs a task on a thread of the library, because the chosen executor has no thread for it. */
    public void executeElsewhere(Runnable task) {
        fallback.execute(task);
    }

    /**
     * A task that remembers the submitting thread during the submission, to detect an executor that runs it on that
     * thread.
     */
    private final class Submitted implements Runnable {
        private final Runnable task;
        private final AtomicBoolean hasBegun = new AtomicBoolean();
        private volatile @Nullable Thread by = Thread.currentThread();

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

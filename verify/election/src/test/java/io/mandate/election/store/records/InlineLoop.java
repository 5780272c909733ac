package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.testkit.time.VirtualScheduler;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A loop that runs its tasks at once, on the caller's thread, so that a client has answered when its call returns. Only
 * delays take virtual time.
 */
final class InlineLoop implements Scheduler {
    private final VirtualScheduler process;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;

    InlineLoop(VirtualScheduler process) {
        this.process = process;
    }

    @Override
    public Moment now() {
        return process.now();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (running) {
            return;
        }
        running = true;
        try {
            for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
                next.run();
            }
        } finally {
            running = false;
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        if (delayNanos <= 0) {
            execute(task);
            return () -> {};
        }
        return process.schedule(delayNanos, () -> execute(task));
    }

    @Override
    public void close() {
        process.close();
    }
}

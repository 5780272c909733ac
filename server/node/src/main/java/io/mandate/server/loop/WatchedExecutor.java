package io.mandate.server.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an executor that runs one task at a time, and counts its tasks, so that a {@link StallTimer} can detect that
 * one is stuck. Thread-safe.
 */
public final class WatchedExecutor implements Executor, Watched {
    private final Executor executor;
    private final AtomicLong accepted = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private volatile @Nullable Thread thread;

    public WatchedExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(() -> {
            thread = Thread.currentThread();
            try {
                task.run();
            } finally {
                thread = null;
                ended.incrementAndGet();
            }
        });
        accepted.incrementAndGet();
    }

    @Override
    public long task() {
        long number = ended.get();
        return number < accepted.get() ? number : IDLE;
    }

    @Override
    public @Nullable Thread thread() {
        return thread;
    }
}

package io.mandate.election.internal.threads;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs callbacks in order, one at a time, on threads of another executor, and under no lock. Thread-safe. */
public final class SerialExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

    /** The default limit of queued callbacks. A listener that is further behind is assumed to be stuck. */
    private static final int WAITING_MAX = 10_000;

    private final Executor threads;
    private final int waitingMax;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean running;

    public SerialExecutor(Executor threads) {
        this(threads, WAITING_MAX);
    }

    public SerialExecutor(Executor threads, int waitingMax) {
        this.waitingMax = waitingMax;
        this.threads = threads;
    }

    /** If no thread can be started, this throws, and the callback runs before that of the next call. */
    @Override
    public void execute(Runnable callback) {
        synchronized (waiting) {
            if (waiting.size() >= waitingMax) {
                LOG.error(
                        "callbacks-dropped waiting={} cause=\"a listener does not return\""
                                + " remedy=\"move its blocking work to another thread\"",
                        waiting.size());
                return;
            }
            waiting.add(callback);
            if (running) {
                return;
            }
            running = true;
        }
        try {
            threads.execute(this::drain);
        } catch (RuntimeException | Error noThread) {
            synchronized (waiting) {
                running = false;
            }
            throw noThread;
        }
    }

    private void drain() {
        Runnable next;
        while ((next = next()) != null) {
            try {
                next.run();
            } catch (RuntimeException | Error failure) {
                LOG.error("callback-failed", failure);
            }
        }
    }

    private @Nullable Runnable next() {
        synchronized (waiting) {
            Runnable next = waiting.poll();
            running = next != null;
            return next;
        }
    }
}

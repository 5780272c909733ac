package io.mandate.server.raft.membership;

import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.loop.LoopTasks;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The retry policy for membership changes: how soon an attempt is repeated, and when it is given up. Thread-safe. */
final class Retries {
    private static final Logger LOG = LoggerFactory.getLogger(Retries.class);

    /** The pause between two attempts to change the members, and between two steps of a group. */
    private static final long RETRY_MILLIS = 50;

    private final LoopTasks loop;
    private final long timeoutNanos;

    Retries(LoopTasks loop, RaftSettings settings) {
        this.loop = loop;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(settings.requestTimeoutMillis());
    }

    /** Runs a task on the loop after a pause. */
    void later(Runnable task) {
        try {
            loop.schedule(() -> loop.execute(task), TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        } catch (RejectedExecutionException stopping) {
            LOG.debug("change-of-members-dropped cause=\"the node is stopping\"");
        }
    }

    /** The end of the request timeout, for something that begins now. */
    long deadlineNanos() {
        return loop.nanoTime() + timeoutNanos;
    }
}

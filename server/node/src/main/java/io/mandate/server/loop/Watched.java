package io.mandate.server.loop;

import org.jspecify.annotations.Nullable;

/**
 * Exposes the progress of a thread, so that a {@link StallTimer} on another thread can detect that it is stuck in one
 * task.
 */
public interface Watched {
    /** The task of a thread that has nothing to do. */
    long IDLE = -1;

    /** The number of the task that runs or is due, which changes with each task; or {@link #IDLE}. */
    long task();

    /** The thread, if its activity within a task counts as progress; null if only the end of a task does. */
    default @Nullable Thread thread() {
        return null;
    }
}

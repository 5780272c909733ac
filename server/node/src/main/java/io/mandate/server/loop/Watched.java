package io.mandate.server.loop;

import org.jspecify.annotations.Nullable;

/** A thread, as a {@link StallTimer} on another thread sees it. */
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

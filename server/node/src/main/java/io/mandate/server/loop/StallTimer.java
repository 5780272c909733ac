package io.mandate.server.loop;

/**
 * Measures how long another thread has been at one task, by polling it. The time between two polls is capped, so a
 * pause of the whole process or a shortage of CPU time, which delay the observer too, are not mistaken for a stall.
 * Confined to the observer's thread.
 */
public final class StallTimer {
    /** A thread that shows activity counts as stuck only after this multiple of the limit for a blocked one. */
    private static final int ACTIVE_FACTOR = 10;

    private final Watched watched;
    private final long stepNanosMax;
    private final ThreadActivity activity = new ThreadActivity();
    private long task = Watched.IDLE;
    private long polledNanos;
    private long taskNanos;
    private long blockedNanos;

    /**
     * Creates a timer for a thread.
     *
     * @param stepNanosMax the cap on the time that is counted between two polls
     */
    public StallTimer(Watched watched, long stepNanosMax) {
        this.watched = watched;
        this.stepNanosMax = stepNanosMax;
    }

    /** Returns whether the thread is still at the task of the last poll. */
    public boolean poll(long nowNanos) {
        long present = watched.task();
        long stepNanos = observedNanos(nowNanos - polledNanos);
        Thread thread = present == Watched.IDLE ? null : watched.thread();
        boolean worked = thread != null && activity.hasWorked(thread, stepNanos);
        boolean same = present != Watched.IDLE && present == task;
        taskNanos = same ? taskNanos + stepNanos : 0;
        blockedNanos = same && !worked ? blockedNanos + stepNanos : 0;
        task = present;
        polledNanos = nowNanos;
        return same;
    }

    private long observedNanos(long elapsedNanos) {
        return Math.min(elapsedNanos, stepNanosMax);
    }

    /** Whether the thread had a task at the last poll. */
    public boolean isBusy() {
        return task != Watched.IDLE;
    }

    /** Whether a thread whose tasks are short has been blocked for {@code blockedNanosMax}, or spins. */
    public boolean isStuck(long blockedNanosMax) {
        return blockedNanos >= blockedNanosMax || taskNanos >= ACTIVE_FACTOR * blockedNanosMax;
    }

    /** For how long the thread has been at its task. */
    public long taskNanos() {
        return taskNanos;
    }

    /** For how long it has shown no activity within that task. */
    public long blockedNanos() {
        return blockedNanos;
    }
}

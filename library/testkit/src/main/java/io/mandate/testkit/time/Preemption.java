package io.mandate.testkit.time;

/**
 * A callback that decides what happens to a simulated process in the middle of a task, on the process's event loop or
 * on any of its other threads. The callback may pause the task ({@link VirtualScheduler#pauseHere},
 * {@link VirtualScheduler#stallHere}), change the clocks, or do nothing.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface Preemption {
    /**
     * The points at which a task can be preempted, which are those at which a delay is visible to the task or to other
     * processes.
     */
    enum Point {
        /** Before, between and after the task's readings of the monotonic clock and the wall clock. */
        CLOCK,
        /** Before the task sends a request, sets a timer, or submits another task. */
        EFFECT
    }

    /** Called when a task reaches a preemption point. The task continues when this method returns. */
    void at(Point point);
}

package io.mandate.testkit.time;

/**
 * Decides what happens to a process in the middle of a task, on its loop or on another of its threads. It may stop the
 * task ({@link VirtualScheduler#pauseHere}, {@link VirtualScheduler#stallHere}), set the clocks, or do nothing.
 */
@FunctionalInterface
public interface Preemption {
    /** Where a task can tell that time has passed, or others can. */
    enum Point {
        /** Before, between and after the readings of the two clocks. */
        CLOCK,
        /** Before the task sends a request, sets a timer or hands a task to a thread. */
        EFFECT
    }

    /** Called by the task, which goes on when this returns. */
    void at(Point point);
}

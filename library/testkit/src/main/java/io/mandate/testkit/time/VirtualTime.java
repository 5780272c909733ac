package io.mandate.testkit.time;

import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The timeline of a deterministic simulation. Events run on one thread in the order of their times, and events with the
 * same time run in the order in which they were scheduled.
 *
 * <p>Time starts at 0 and advances only in the {@code run…} methods. Those methods can advance it further than
 * requested if a task is paused at the requested end ({@link VirtualScheduler#pauseHere}).
 *
 * <p>This class holds the true time. Simulated processes see only their own clocks, through
 * {@link VirtualScheduler#now}. This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class VirtualTime {
    /**
     * The maximum number of scheduled events. Exceeding it means that the simulation schedules events faster than it
     * runs them.
     */
    public static final int EVENTS_MAX = 1_000_000;

    /** The maximum number of events that may run without time advancing. Exceeding it indicates an endless loop. */
    public static final int EVENTS_AT_ONCE_MAX = 100_000;

    private final class Event implements Comparable<Event>, Scheduler.Timer {
        final long timeNanos;
        final long number;
        final Runnable action;

        Event(long timeNanos, long number, Runnable action) {
            this.timeNanos = timeNanos;
            this.number = number;
            this.action = action;
        }

        @Override
        public void cancel() {
            events.remove(this);
        }

        @Override
        public int compareTo(Event other) {
            return timeNanos == other.timeNanos
                    ? Long.compare(number, other.number)
                    : Long.compare(timeNanos, other.timeNanos);
        }
    }

    private final TreeSet<Event> events = new TreeSet<>();
    private long nowNanos;
    private long numbers;
    private int atOnce;
    /** The condition that the current {@code run…} method waits for, or null if no such method is running. */
    private @Nullable BooleanSupplier awaited;
    /**
     * An exception that another event threw while a task was paused. It is rethrown later, so that the paused task
     * cannot catch it.
     */
    private @Nullable Throwable thrownMeanwhile;

    /** Returns the current time, in nanoseconds since the start of the simulation. */
    public long nanos() {
        return nowNanos;
    }

    /**
     * Schedules an event after a delay.
     *
     * @param delayNanos the delay. With 0 or less, the event runs at the current time, after the events that are
     *     already scheduled for that time
     * @return a timer that cancels the event if it has not run yet
     * @throws IllegalStateException if {@value #EVENTS_MAX} events are already scheduled
     */
    public Scheduler.Timer after(long delayNanos, Runnable action) {
        if (events.size() >= EVENTS_MAX) {
            throw new IllegalStateException(EVENTS_MAX + " events are planned at " + nowNanos / 1_000_000
                    + " ms: the simulation plans faster than it runs");
        }
        Event event = new Event(Math.addExact(nowNanos, Math.max(0, delayNanos)), numbers++, action);
        events.add(event);
        return event;
    }

    /**
     * Runs all events up to and including the given time, and advances to that time. Does nothing if that time has
     * already passed.
     */
    public void runUntil(long timeNanos) {
        run(timeNanos, () -> false);
        nowNanos = Math.max(nowNanos, timeNanos);
    }

    /** Runs all events in the given duration from now, and advances to its end. */
    public void runFor(Duration duration) {
        runUntil(Math.addExact(nowNanos, duration.toNanos()));
    }

    /**
     * Runs events until a condition holds. The condition is checked before the first event and after each event.
     *
     * @param bound the maximum virtual time to run
     * @return whether the condition held within the bound
     */
    public boolean runUntil(BooleanSupplier condition, Duration bound) {
        if (condition.getAsBoolean()) {
            return true;
        }
        long lastNanos = Math.addExact(nowNanos, bound.toNanos());
        if (run(lastNanos, condition)) {
            return true;
        }
        nowNanos = Math.max(nowNanos, lastNanos);
        return false;
    }

    /**
     * Runs events until no more are scheduled. Close all elections first, because their renewals and polls keep
     * scheduling events.
     *
     * @param bound the maximum virtual time to run
     * @return whether no events remain
     */
    public boolean runUntilIdle(Duration bound) {
        long lastNanos = Math.addExact(nowNanos, bound.toNanos());
        run(lastNanos, () -> false);
        if (events.isEmpty()) {
            return true;
        }
        nowNanos = Math.max(nowNanos, lastNanos);
        return false;
    }

    private boolean run(long lastNanos, BooleanSupplier condition) {
        if (awaited != null) {
            throw new IllegalStateException("time is passing already: an event may plan events, but must not run them");
        }
        awaited = condition;
        try {
            while (!events.isEmpty() && events.first().timeNanos <= lastNanos) {
                happen(events.pollFirst());
                rethrow();
                if (condition.getAsBoolean()) {
                    return true;
                }
            }
            return false;
        } finally {
            awaited = null;
            thrownMeanwhile = null;
        }
    }

    /**
     * Lets time pass inside the current event, by running all events before the given time. The current event then
     * continues at that time, ahead of other events scheduled for it.
     */
    void passWithinEvent(long untilNanos) {
        BooleanSupplier condition = awaited;
        if (condition == null) {
            throw new IllegalStateException("no task is running that could be stopped: call this from a Preemption");
        }
        try {
            while (thrownMeanwhile == null && !events.isEmpty() && events.first().timeNanos < untilNanos) {
                happen(events.pollFirst());
                // Evaluate the condition although it cannot end the run here, because it may check invariants.
                var _ = condition.getAsBoolean();
            }
        } catch (RuntimeException | Error thrown) {
            thrownMeanwhile = thrown;
        }
        nowNanos = Math.max(nowNanos, untilNanos);
    }

    private void rethrow() {
        if (thrownMeanwhile instanceof RuntimeException thrown) {
            throw thrown;
        } else if (thrownMeanwhile instanceof Error thrown) {
            throw thrown;
        }
    }

    private void happen(Event event) {
        atOnce = event.timeNanos <= nowNanos ? atOnce + 1 : 0;
        if (atOnce > EVENTS_AT_ONCE_MAX) {
            throw new IllegalStateException(EVENTS_AT_ONCE_MAX + " events happened at " + nowNanos / 1_000_000
                    + " ms without any time passing: events cause each other endlessly");
        }
        nowNanos = Math.max(nowNanos, event.timeNanos);
        event.action.run();
    }
}

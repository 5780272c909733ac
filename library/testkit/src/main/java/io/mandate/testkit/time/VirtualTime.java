package io.mandate.testkit.time;

import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The timeline of a simulation. Its events happen in one thread and in a fixed order: by time, and those of the same
 * time in the order in which they were planned. Time begins at 0 and passes only in the {@code run…} methods, which
 * return later than asked if a task is paused at their end ({@link VirtualScheduler#pauseHere}). Confined to one
 * thread.
 *
 * <p>This is the true time. The processes of the simulation only know their own clocks: {@link VirtualScheduler#now}.
 */
public final class VirtualTime {
    /** The limit of planned events: a simulation with more plans faster than it runs. */
    public static final int EVENTS_MAX = 1_000_000;

    /** The limit of events at the same time: more are an endless loop. */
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
    /** What the present {@code run…} method waits for; null if none runs. */
    private @Nullable BooleanSupplier awaited;
    /** What an event threw while a task was paused: the task must not catch it. */
    private @Nullable Throwable thrownMeanwhile;

    /** The present time, in nanoseconds since the beginning. */
    public long nanos() {
        return nowNanos;
    }

    /**
     * Plans an event.
     *
     * @param delayNanos 0 or less for the present time, after the events already planned for it
     * @return cancels the event if it has not happened
     * @throws IllegalStateException if {@value #EVENTS_MAX} events are planned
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

    /** Runs all events up to and including a time, which then is the present. Does nothing if the time has passed. */
    public void runUntil(long timeNanos) {
        run(timeNanos, () -> false);
        nowNanos = Math.max(nowNanos, timeNanos);
    }

    /** Runs the events of the next {@code duration}. */
    public void runFor(Duration duration) {
        runUntil(Math.addExact(nowNanos, duration.toNanos()));
    }

    /**
     * Runs events until a condition holds. It is tested after each event.
     *
     * @param bound the longest time to run
     * @return whether the condition holds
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
     * Runs events until none is planned. Renewals and polls are planned again and again, so close elections first.
     *
     * @param bound the longest time to run
     * @return whether no event is planned any more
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
     * Runs the events before a time from within an event, which goes on at that time, before the others of that time.
     */
    void passWithinEvent(long untilNanos) {
        BooleanSupplier condition = awaited;
        if (condition == null) {
            throw new IllegalStateException("no task is running that could be stopped: call this from a Preemption");
        }
        try {
            while (thrownMeanwhile == null && !events.isEmpty() && events.first().timeNanos < untilNanos) {
                happen(events.pollFirst());
                // It cannot end the run here, but may check invariants.
                boolean unused = condition.getAsBoolean();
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

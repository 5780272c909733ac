package io.mandate.election.internal.jobs.triggers;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The runs that wait for the threads of one scheduler, or have them. It decides when a waiting run may <em>pass</em>,
 * which means to work on a thread of its own. Thread-safe.
 *
 * <p>A scheduler serves its tasks in order, so only a run that was submitted earlier can have the thread for which
 * another one waits. A run passes if none of those is healthy, and one of them is slow, or no earlier run has moved for
 * {@link #OTHER_TASK_SLOW}. The thread then has a task that is no run. Runs pass one at a time, and one that gets the
 * blocked thread meanwhile waits for them, as it would if they had that thread. A run that gets a thread at once has
 * nothing to do with them.
 */
public final class ThreadQueue {
    /** When a task counts as slow if nothing is known of how long it takes. */
    public static final Duration OTHER_TASK_SLOW = Duration.ofMinutes(5);

    /** How long no run passes after one has found that it must not. */
    private static final Duration POSTPONED = Duration.ofSeconds(5);

    enum Step {
        WAIT,
        WORK,
        PASS
    }

    /** The place of one run. Its fields are guarded by the queue. */
    static final class Place {
        private final long number;
        private final long slowAfterNanos;

        /** When the run was submitted, or an earlier run has last begun or ended. */
        private long waitsSinceNanos;

        private long worksSinceNanos;
        /** The runs with smaller numbers may have been submitted before this one, because threads race to submit. */
        private long behind = Long.MAX_VALUE;

        private boolean hasWaited;
        private boolean passes;

        private Place(long number, Duration slowAfter, long nowNanos) {
            this.number = number;
            this.slowAfterNanos = slowAfter.toNanos();
            this.waitsSinceNanos = nowNanos;
        }
    }

    private final LongSupplier nanos;
    private final Set<Place> waiting = new HashSet<>();
    private final Set<Place> working = new HashSet<>();
    private long submitted;

    /** Whether a run has passed, and the scheduler has not reached the submission of any such run since. */
    private boolean isStalled;

    private long notBeforeNanos;

    public ThreadQueue(LongSupplier nanos) {
        this.nanos = nanos;
        this.notBeforeNanos = nanos.getAsLong();
    }

    synchronized Place add(Duration slowAfter) {
        Place place = new Place(submitted++, slowAfter, nanos.getAsLong());
        waiting.add(place);
        return place;
    }

    /** Notes that the scheduler has accepted a run. */
    synchronized void submitted(Place place) {
        place.behind = submitted;
    }

    /**
     * Decides what a waiting run does now. After {@link Step#PASS}, the caller has to {@link #confirm} or
     * {@link #postpone} that.
     *
     * @param hasThread whether the scheduler has given the run a thread
     */
    synchronized Step next(Place place, boolean hasThread) {
        long now = nanos.getAsLong();
        place.hasWaited |= !hasThread;
        List<Place> ahead = working.stream()
                .filter(other -> other.passes ? place.hasWaited : !hasThread && other.number < place.behind)
                .toList();
        if (ahead.stream().anyMatch(other -> !isSlow(other))) {
            return Step.WAIT;
        }
        boolean isBlocked = isStalled
                || ahead.stream().anyMatch(other -> !other.passes)
                || now - place.waitsSinceNanos >= OTHER_TASK_SLOW.toNanos();
        if (!hasThread && !(isBlocked && now - notBeforeNanos >= 0)) {
            return Step.WAIT;
        }
        waiting.remove(place);
        working.add(place);
        place.worksSinceNanos = now;
        place.passes = !hasThread;
        if (hasThread) {
            moved(place, now);
        }
        return hasThread ? Step.WORK : Step.PASS;
    }

    /** Notes that a run does pass. Returns whether it is the first since the scheduler has stalled. */
    synchronized boolean confirm() {
        boolean isFirst = !isStalled;
        isStalled = true;
        return isFirst;
    }

    /** Lets a run wait on that was about to pass. */
    synchronized void postpone(Place place) {
        working.remove(place);
        waiting.add(place);
        place.passes = false;

        notBeforeNanos = nanos.getAsLong() + POSTPONED.toNanos();
    }

    /** Whether a run has held a thread of the scheduler for so long that others may have passed it. */
    synchronized boolean mayHaveBlocked(Place place) {
        return !place.passes && isSlow(place);
    }

    private boolean isSlow(Place place) {
        return nanos.getAsLong() - place.worksSinceNanos >= place.slowAfterNanos;
    }

    /**
     * Notes that a blocked thread of the scheduler is free again. Returns whether a healthy run still works in its
     * place.
     */
    synchronized boolean schedulerGoesOn() {
        isStalled = false;
        return working.stream().anyMatch(other -> other.passes && !isSlow(other));
    }

    synchronized void leave(Place place) {
        waiting.remove(place);
        if (working.remove(place) && !place.passes) {
            moved(place, nanos.getAsLong());
        }
    }

    private void moved(Place ahead, long now) {
        waiting.stream().filter(other -> ahead.number < other.behind).forEach(other -> other.waitsSinceNanos = now);
    }
}

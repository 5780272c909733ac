package io.mandate.election.internal.jobs.driver;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many runs of one job's partitions work at once on a candidate. Further runs wait in order, and a slow run
 * gives up its place. Confined to the loop.
 */
public final class RunPlaces {
    public static final int DEFAULT = 4;

    private final int places;
    private final Set<Runnable> working = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    RunPlaces(int places) {
        this.places = places;
    }

    /** Takes a place and returns true, or else queues the run, which is called when it has got its place. */
    boolean take(Runnable run) {
        if (working.size() >= places) {
            waiting.add(run);
            return false;
        }
        working.add(run);
        return true;
    }

    /** Takes a run out of the queue. Returns false if it was not waiting. */
    boolean cancel(Runnable run) {
        return waiting.remove(run);
    }

    /** Gives the place of a run, if it has one, to the next run. */
    void leave(Runnable run) {
        if (working.remove(run) && !waiting.isEmpty()) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            working.add(next);
            next.run();
        }
    }
}

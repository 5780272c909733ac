package io.mandate.election.internal.jobs.driver;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many runs of one job's partitions work at once on a candidate. Further runs wait in order. Confined to the
 * loop.
 */
public final class RunPlaces {
    /** Without a limit, more runs at once than this cause a warning. */
    static final int UNWARNED_MAX = 16;

    private final int places;
    private final Runnable tooMany;
    private final Set<Runnable> working = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean hasWarned;

    /**
     * @param places {@link Integer#MAX_VALUE} for no limit
     * @param tooMany called once, when more than {@value #UNWARNED_MAX} runs work without a limit
     */
    RunPlaces(int places, Runnable tooMany) {
        this.places = places;
        this.tooMany = tooMany;
    }

    /** Takes a place and returns true, or else queues the run, which is called when it has got its place. */
    boolean take(Runnable run) {
        if (working.size() >= places) {
            waiting.add(run);
            return false;
        }
        working.add(run);
        if (places == Integer.MAX_VALUE && working.size() > UNWARNED_MAX && !hasWarned) {
            hasWarned = true;
            tooMany.run();
        }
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

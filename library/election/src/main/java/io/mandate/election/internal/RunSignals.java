package io.mandate.election.internal;

import io.mandate.election.Run;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the work of a guarded job tells the schedule that runs it. The work finds this by its {@link Run}, which also
 * passes through frameworks and the application's own wrappers. The methods are called on the work's thread.
 */
public abstract class RunSignals {
    private static final Map<Run, RunSignals> IN_PROGRESS = new ConcurrentHashMap<>();

    /** Returns nothing for a run that no schedule has begun, such as one of a test. */
    public static Optional<RunSignals> of(Run run) {
        return Optional.ofNullable(IN_PROGRESS.get(run));
    }

    /** Lets the work find this until {@link #close}. */
    public final void open(Run run) {
        IN_PROGRESS.put(run, this);
    }

    public final void close(Run run) {
        IN_PROGRESS.remove(run);
    }

    /**
     * The run waits for its turn at the connection pool. That time counts towards no time limit.
     *
     * @param beforeWork whether none of the job's work has run. If the run ends while it waits, it is no attempt
     */
    public abstract void waits(boolean beforeWork);

    /**
     * The run has its turn.
     *
     * @throws InterruptedException if the work may not begin any more
     */
    public abstract void goesOn() throws InterruptedException;

    /** The run has committed a piece that no earlier attempt has. */
    public abstract void advanced();

    /** Asked before a piece. If the answer is yes, the run throws, and another instance goes on with the slot. */
    public boolean yields() {
        return false;
    }

    /** Whether this is a further attempt on an operator's behalf, so that other slots may have run since the first. */
    public abstract boolean isResumed();
}

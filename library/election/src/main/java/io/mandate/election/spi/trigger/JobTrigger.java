package io.mandate.election.spi.trigger;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A framework's rule for when a job is due next. The leader asks after each run and in each new term, and stores the
 * answer, so its successor keeps the rhythm. The times are asked for on a worker thread, where the application's code
 * may run; the other methods must return at once.
 *
 * @apiNote For integrations.
 */
public interface JobTrigger {
    /** Describes the rule for operators. If the text changes, the job's times count from that change. */
    String description();

    /**
     * Whether a change of the rule changes its description. Otherwise a new process checks the stored slot against it.
     */
    default boolean isDescribed() {
        return true;
    }

    /**
     * Whether the rule names times of the clock, as a cron expression does, and not the distances between runs. A new
     * leader then runs the times that the hand-over has missed, and those that do not run are counted as skipped.
     */
    boolean hasFixedTimes();

    /** Whether the job begins anew if its candidate finds no leader. Otherwise it goes on from its last run. */
    boolean restarts();

    /** Returns when the first run of a job that begins anew is due; empty if never. */
    Optional<Instant> first();

    /** Returns when the run after the given one is due; empty if never. That run may have been on another instance. */
    Optional<Instant> after(Instant slot, Instant began, Instant ended);

    /**
     * Returns the executor on which the times are asked for and the runs begin; empty for that of the election. It must
     * neither block nor reject a task, nor run it on the calling thread. Virtual threads suit runs that only wait for a
     * thread of the framework.
     */
    default Optional<Executor> threads() {
        return Optional.empty();
    }
}

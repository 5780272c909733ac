package io.mandate.election.internal.time;

/** Creates the loops of a process. Thread-safe. */
@FunctionalInterface
public interface LoopFactory {
    /**
     * A loop that is closed by its user.
     *
     * @param name of its thread, for thread dumps
     */
    Scheduler open(String name);
}

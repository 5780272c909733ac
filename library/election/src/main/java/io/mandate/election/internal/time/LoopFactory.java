package io.mandate.election.internal.time;

/**
 * Creates event loops ({@link Scheduler}s): on real threads in production, and in virtual time in tests. Thread-safe.
 */
@FunctionalInterface
public interface LoopFactory {
    /**
     * Opens a loop, which the caller must close.
     *
     * @param name the name of the loop's thread, for thread dumps
     */
    Scheduler open(String name);
}

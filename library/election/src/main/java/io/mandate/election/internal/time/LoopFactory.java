package io.mandate.election.internal.time;

/**
 * Creates event loops ({@link Scheduler}s): on real threads in production, and in virtual time in tests. Thread-safe.
 */
@FunctionalInterface
public interface LoopFactory {
    /**
     * A loop that is closed by its user.
     *
     * @param name of its thread, for thread dumps
     */
    Scheduler open(String name);
}

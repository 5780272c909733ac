package io.mandate.election.spi.jdbc;

/**
 * A stretch of work on one thread, for try-with-resources. Close it once, on the thread that has entered it, and after
 * the scopes within it.
 *
 * @apiNote For integrations.
 */
@FunctionalInterface
public interface ThreadScope extends AutoCloseable {
    /** A scope that has changed nothing. */
    ThreadScope NONE = () -> {};

    @Override
    void close();

    /** Returns a scope that closes this one, and then runs the action even if that close has failed. */
    default ThreadScope andThen(Runnable action) {
        return () -> {
            try {
                close();
            } finally {
                action.run();
            }
        };
    }
}

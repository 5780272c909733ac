package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.spi.jdbc.WatchedDataSource;

/**
 * Whether the application wants no stale session of one watched data source to be ended. A session guard sets it, and
 * the exactly-once jobs on that data source obey it. Thread-safe.
 */
public final class SparedSessions {
    private volatile boolean areSpared;

    /**
     * Returns the setting that a data source holds. A framework's holds none, because it configures both guards alike.
     */
    public static SparedSessions of(WatchedDataSource source) {
        return source instanceof Holder holder ? holder.sparedSessions() : new SparedSessions();
    }

    /** A watched data source that holds the setting. */
    public interface Holder extends WatchedDataSource {
        SparedSessions sparedSessions();
    }

    void spare() {
        areSpared = true;
    }

    public boolean areSpared() {
        return areSpared;
    }
}

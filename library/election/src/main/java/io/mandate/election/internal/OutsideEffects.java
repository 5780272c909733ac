package io.mandate.election.internal;

import org.jspecify.annotations.Nullable;

/**
 * A hook by which the test kit's check of jobs can stop a run just before a piece that runs outside of a transaction,
 * and whose effects therefore cannot be rolled back.
 */
public final class OutsideEffects {
    /** Is called before each such piece, on the thread of the run. It can stop the run by throwing. */
    @FunctionalInterface
    public interface Watcher {
        void before(String piece) throws Exception;
    }

    private static final ThreadLocal<@Nullable Watcher> WATCHER = new ThreadLocal<>();

    private OutsideEffects() {}

    /** Registers the watcher for all later pieces that run on the calling thread. */
    public static void watchThisThread(Watcher watcher) {
        WATCHER.set(watcher);
    }

    public static void announce(String piece) throws Exception {
        Watcher watcher = WATCHER.get();
        if (watcher != null) {
            watcher.before(piece);
        }
    }
}

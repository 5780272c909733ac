package io.mandate.election.internal;

import org.jspecify.annotations.Nullable;

/** Lets the test kit's check of jobs stop a run just before the work of a piece that has no transaction. */
public final class OutsideEffects {
    /** Is called on the thread of the run. */
    @FunctionalInterface
    public interface Watcher {
        void before(String piece) throws Exception;
    }

    private static final ThreadLocal<@Nullable Watcher> WATCHER = new ThreadLocal<>();

    private OutsideEffects() {}

    /** Watches this thread for the rest of its life. */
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

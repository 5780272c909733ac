package io.mandate.election.internal;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A hook by which the test kit's check of jobs learns which distributed locks a thread requests. */
public final class LockRequests {
    /** Is notified of each request for a lock, on the thread that makes the request. */
    @FunctionalInterface
    public interface Watcher {
        void requested(String lock, BooleanSupplier isHeld);
    }

    private static final ThreadLocal<@Nullable Watcher> WATCHER = new ThreadLocal<>();

    private LockRequests() {}

    /** Registers the watcher for all later requests of the calling thread. */
    public static void watchThisThread(Watcher watcher) {
        WATCHER.set(watcher);
    }

    public static void report(String lock, BooleanSupplier isHeld) {
        Watcher watcher = WATCHER.get();
        if (watcher != null) {
            watcher.requested(lock, isHeld);
        }
    }
}

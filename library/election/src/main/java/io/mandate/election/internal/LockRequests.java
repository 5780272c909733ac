package io.mandate.election.internal;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Tells the test kit's check of jobs which distributed locks a thread requests. */
public final class LockRequests {
    /** Learns of a request on the thread that makes it. */
    @FunctionalInterface
    public interface Watcher {
        void requested(String lock, BooleanSupplier isHeld);
    }

    private static final ThreadLocal<@Nullable Watcher> WATCHER = new ThreadLocal<>();

    private LockRequests() {}

    /** Watches this thread for the rest of its life. */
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

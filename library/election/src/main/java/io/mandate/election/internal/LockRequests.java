package io.mandate.election.internal;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A hook by which an exactly-once job's run, and the test kit's check of jobs, learn which distributed locks a thread
 * requests.
 */
public final class LockRequests {
    /** One attempt to acquire a lock. Any thread may ask for its state. */
    public interface Request {
        String lock();

        boolean isPending();

        boolean isHeld();

        /** Whether the request was given up, or the lock was released. */
        boolean isOver();
    }

    private static final ThreadLocal<@Nullable Consumer<Request>> WATCHERS = new ThreadLocal<>();

    private LockRequests() {}

    /**
     * Tells a watcher of each later request of the calling thread, on that thread. Returns the action by which that
     * thread ends the watch. Watches may be nested.
     */
    public static Runnable follow(Consumer<Request> watcher) {
        Consumer<Request> before = WATCHERS.get();
        WATCHERS.set(before == null ? watcher : before.andThen(watcher));
        return () -> WATCHERS.set(before);
    }

    public static void report(Request request) {
        Consumer<Request> watchers = WATCHERS.get();
        if (watchers != null) {
            watchers.accept(request);
        }
    }
}

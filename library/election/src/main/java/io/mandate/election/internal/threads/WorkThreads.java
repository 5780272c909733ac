package io.mandate.election.internal.threads;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the threads that are running the application's work for one election or workload, to detect self-deadlocks. A
 * call such as {@code close()} waits for the work to return, so it throws if the work itself makes it. A call that the
 * work delegates to another thread is not detected. Thread-safe.
 */
public final class WorkThreads {
    private final String owner;
    private final Set<Thread> working = ConcurrentHashMap.newKeySet();

    /** @param owner the owner of the work, for messages: {@code election billing} */
    public WorkThreads(String owner) {
        this.owner = owner;
    }

    /** Work begins on this thread. Call {@link #left} when it has returned. */
    public void entered() {
        working.add(Thread.currentThread());
    }

    /** The work on this thread has returned. */
    public void left() {
        working.remove(Thread.currentThread());
    }

    /**
     * Checks that the work does not run on this thread.
     *
     * @param call the call that would wait for that work, for the message
     * @throws IllegalStateException if the work runs on this thread
     */
    public void requireOtherThread(String call) {
        RunPool pool = RunPool.ofThisThread();
        if (working.contains(pool == null ? Thread.currentThread() : pool.caller)) {
            throw new IllegalStateException("the work of " + owner + " called " + call
                    + ", which waits until that work has returned: call closeAsync() or resign() instead, do not wait"
                    + " for what they return, and return from the work");
        }
    }

    /**
     * Returns a future for the caller to complete after the work has returned. It throws if the work itself waits for
     * it.
     */
    public <V> CompletableFuture<V> afterWork() {
        return new FutureAfterWork<>(this::requireOtherThread);
    }
}

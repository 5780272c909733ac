package io.mandate.election.internal.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;

/** Keeps the JVM running while any registered future is incomplete, by means of one non-daemon thread. Thread-safe. */
public final class KeepAlive {
    private final ThreadFactory threads;
    private CompletableFuture<Boolean> unneeded = CompletableFuture.completedFuture(true);
    private int holders;

    public KeepAlive(ThreadFactory threads) {
        this.threads = threads;
    }

    /** Keeps the JVM alive until the future has completed, normally or exceptionally. */
    public void until(CompletableFuture<?> end) {
        hold();
        end.whenComplete((value, failure) -> release());
    }

    private synchronized void hold() {
        if (holders++ == 0) {
            unneeded = new CompletableFuture<>();
            Thread thread = threads.newThread(unneeded::join);
            thread.setDaemon(false);
            thread.start();
        }
    }

    private synchronized void release() {
        if (--holders == 0) {
            unneeded.complete(true);
        }
    }
}

package io.mandate.server.http.gateway;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the JSON gateway's unary calls in progress, so that a node that stops can wait for them. gRPC's graceful
 * shutdown does not know of them and would close their connections at once, so the client of a write would not learn
 * whether it was applied. Thread-safe.
 */
public final class UnaryCalls {
    private int running;
    private boolean stopping;

    /** Registers a call; returns false if the node is stopping. */
    public synchronized boolean enter() {
        if (!stopping) {
            running++;
        }
        return !stopping;
    }

    public synchronized void leave() {
        if (--running == 0) {
            notifyAll();
        }
    }

    /** Refuses further calls, and waits for the others, at most until a time of {@link System#nanoTime}. */
    public synchronized void drain(long deadlineNanos) throws InterruptedException {
        stopping = true;
        while (running > 0 && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
    }
}

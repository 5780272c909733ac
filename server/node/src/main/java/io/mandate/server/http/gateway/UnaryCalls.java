package io.mandate.server.http.gateway;

import java.util.concurrent.TimeUnit;

/**
 * The gateway's calls that wait for their single response. gRPC does not know of them, and its shutdown closes their
 * connections at once: the client of a write would not learn whether it was applied. Thread-safe.
 */
public final class UnaryCalls {
    private int running;
    private boolean stopping;

    /** False if no call may begin any more. */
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

package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * Counts the running calls of {@code LeaderOnly} methods in one term, so that a hand-over can refuse new calls and wait
 * for the running ones. Thread-safe.
 */
public final class TermCalls {
    private final Term term;
    private final CountDownLatch returned = new CountDownLatch(1);
    private int running;
    private boolean closed;

    public TermCalls(Term term) {
        this.term = term;
    }

    public Term term() {
        return term;
    }

    /** Admits and counts a call. The result is empty if this object is closed or the term has ended. */
    public synchronized Optional<Admission> admit() {
        if (closed || term.remaining().isZero()) {
            return Optional.empty();
        }
        running++;
        return Optional.of(new Admission(term, this::leave));
    }

    private synchronized CompletableFuture<Void> leave() {
        if (--running == 0 && closed) {
            returned.countDown();
        }
        return CompletableFuture.completedFuture(null);
    }

    public synchronized void close() {
        closed = true;
        if (running == 0) {
            returned.countDown();
        }
    }

    /** Waits until {@link #close} has been called, and all admitted calls have returned. */
    public void await() throws InterruptedException {
        returned.await();
    }
}

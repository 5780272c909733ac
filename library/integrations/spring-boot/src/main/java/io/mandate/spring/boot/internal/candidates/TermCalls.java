package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Term;
import io.mandate.spring.boot.internal.calls.Admission;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * Counts the running calls of {@code LeaderOnly} methods in one term, so that a hand-over can refuse new calls and wait
 * for the running ones. Thread-safe.
 */
final class TermCalls {
    private final Term term;
    private final CountDownLatch returned = new CountDownLatch(1);
    private int running;
    private boolean closed;

    TermCalls(Term term) {
        this.term = term;
    }

    Term term() {
        return term;
    }

    synchronized boolean isOpen() {
        return !closed && !term.remaining().isZero();
    }

    /** Admits and counts a call. The result is empty if this object is closed or the term has ended. */
    synchronized Optional<Admission> admit() {
        if (!isOpen()) {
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

    synchronized void close() {
        closed = true;
        if (running == 0) {
            returned.countDown();
        }
    }

    /** Waits until {@link #close} has been called, and all admitted calls have returned. */
    void await() throws InterruptedException {
        returned.await();
    }
}

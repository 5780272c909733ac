package io.mandate.election.internal.elections.lock;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.elections.candidate.Holding;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which threads hold a reentrant lock. All handles of one thread share one term, which is released when the last
 * handle is closed. Thread-safe.
 */
public final class ThreadHoldings {
    /** The holding of each thread. It is a map, because a thread local would outlive the lock. */
    private final Map<Thread, Shared> holdings = new ConcurrentHashMap<>();

    /** Registers the calling thread, which has just acquired the lock from the store, and returns its first handle. */
    public Holding first(Holding acquired) {
        Shared shared = new Shared(Thread.currentThread(), acquired);
        holdings.put(shared.owner, shared);
        return shared.anotherHandle().orElseThrow();
    }

    /**
     * Returns another handle if the calling thread already holds the lock, and otherwise an empty optional.
     *
     * @throws TermEndedException if the thread has lost the lock, and has not closed all of its handles
     */
    public Optional<Holding> again() {
        Shared shared = holdings.get(Thread.currentThread());
        if (shared == null) {
            return Optional.empty();
        }
        shared.acquired.term().requireValid(Duration.ZERO);
        return shared.anotherHandle();
    }

    private final class Shared {
        final Thread owner;
        final Holding acquired;
        private int handles;
        private boolean released;

        Shared(Thread owner, Holding acquired) {
            this.owner = owner;
            this.acquired = acquired;
        }

        /** Returns a new handle of the shared term; empty if another thread has closed the last handle meanwhile. */
        synchronized Optional<Holding> anotherHandle() {
            if (released) {
                return Optional.empty();
            }
            handles++;
            return Optional.of(acquired.withRelease(new Handle(this)::release));
        }

        /** Counts one handle as closed, and returns whether it was the last open handle. */
        private synchronized boolean closeHandle() {
            handles--;
            released = handles == 0;
            return released;
        }
    }

    private final class Handle {
        private final Shared shared;
        private boolean closed;
        private CompletableFuture<Void> unlocked = CompletableFuture.completedFuture(null);

        Handle(Shared shared) {
            this.shared = shared;
        }

        /** Closes this handle once, and unlocks if it was the last. */
        synchronized CompletableFuture<Void> release() {
            if (!closed) {
                closed = true;
                if (shared.closeHandle()) {
                    holdings.remove(shared.owner, shared);
                    unlocked = shared.acquired.release();
                }
            }
            return unlocked.copy();
        }
    }
}

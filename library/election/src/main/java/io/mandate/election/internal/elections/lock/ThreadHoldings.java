package io.mandate.election.internal.elections.lock;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.elections.candidate.Holding;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which threads hold a reentrant lock. Several handles of a thread share one term, which is released with the last of
 * them. Thread-safe.
 */
public final class ThreadHoldings {
    /** The holding of each thread. It is a map, because a thread local would outlive the lock. */
    private final Map<Thread, Shared> holdings = new ConcurrentHashMap<>();

    /** The calling thread has acquired the lock from the store. */
    public Holding first(Holding acquired) {
        Shared shared = new Shared(Thread.currentThread(), acquired);
        holdings.put(shared.owner, shared);
        return shared.anotherHandle().orElseThrow();
    }

    /**
     * Another handle of the lock that the calling thread holds; empty if it holds none.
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

        /** Empty if another thread has closed the last handle meanwhile. */
        synchronized Optional<Holding> anotherHandle() {
            if (released) {
                return Optional.empty();
            }
            handles++;
            return Optional.of(acquired.withRelease(new Handle(this)::release));
        }

        /** Whether this was the last handle. */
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

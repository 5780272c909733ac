package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.store.LeaseStore;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Keeps the shared lease of a runtime's locks alive while no lock is held, so that an acquisition need not request a
 * new lease. It only counts the open lock objects and holds no reference to them, so one that is never closed can still
 * be garbage-collected. Thread-safe.
 */
public final class KeptLeases {
    private record Key(StoreLoop loop, boolean leavesAtShutdown) {}

    private final StoreLoops loops;
    private final Participants participants;
    private final Map<Key, Lease> leases = new HashMap<>();

    KeptLeases(StoreLoops loops, Participants participants) {
        this.loops = loops;
        this.participants = participants;
    }

    /** Counts one more lock object, until it calls {@link Lease#release}. Takes over the caller's use of the loop. */
    Lease keep(StoreLoop loop, LeaseStore store, SessionOptions session, boolean leavesAtShutdown) {
        Key key = new Key(loop, leavesAtShutdown);
        Lease lease;
        synchronized (leases) {
            Lease shared = leases.get(key);
            if (shared != null) {
                shared.locks++;
                loops.release(store, session);
                return shared;
            }
            lease = new Lease(key, store, session);
            leases.put(key, lease);
        }
        participants.add(lease.participant);
        return lease;
    }

    /** One use of a loop, on behalf of all lock objects with its store and TTL. */
    public final class Lease {
        private final Key key;
        private final LeaseStore store;
        private final SessionOptions session;
        private final Participant participant;
        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private long locks = 1;
        private volatile boolean closing;

        Lease(Key key, LeaseStore store, SessionOptions session) {
            this.key = key;
            this.store = store;
            this.session = session;
            this.participant = new Participant("the lease of locks", key.leavesAtShutdown, this::close, call -> {});
        }

        /** Whether the runtime has closed all locks. */
        public boolean isClosed() {
            return closing;
        }

        /**
         * Completes when the lease has been given back, if nothing else uses it.
         *
         * @param workers complete the future, which users' code may depend on
         */
        public CompletableFuture<Void> release(Executor workers) {
            synchronized (leases) {
                if (--locks > 0 && !closing) {
                    return CompletableFuture.completedFuture(null);
                }
                leases.remove(key, this);
            }
            return close().thenRunAsync(() -> {}, workers);
        }

        private CompletableFuture<Void> close() {
            synchronized (leases) {
                if (closing) {
                    return closed;
                }
                closing = true;
                leases.remove(key, this);
            }
            loops.release(store, session).whenComplete((released, failure) -> {
                participants.remove(participant);
                closed.complete(null);
            });
            return closed;
        }
    }
}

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

    /**
     * Counts one more lock object, until that object calls {@link Lease#release}. The caller must have obtained the
     * loop from the reference-counted {@link StoreLoops}, and this class becomes responsible for releasing it.
     */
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

    /**
     * One counted reference to a loop, which keeps its lease alive for all lock objects with the same store and TTL.
     */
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

        /**
         * Whether this reference is closed, because the runtime has closed it or the last lock object has released it.
         */
        public boolean isClosed() {
            return closing;
        }

        /**
         * Counts one lock object less. After the last one, releases the loop; the future then completes when the lease
         * has been revoked, unless other candidates still use it.
         *
         * @param workers the executor that completes the future, because users' code may be attached to it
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

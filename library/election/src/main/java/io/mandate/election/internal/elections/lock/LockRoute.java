package io.mandate.election.internal.elections.lock;

import io.mandate.election.LockMovedException;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.loop.KeptLeases;
import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.internal.elections.origin.StorePair;
import io.mandate.election.store.LeaseStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Chooses the store in which one acquisition of a lock campaigns. Normally that is the store that the lock was built
 * on. While this process follows a move between two stores, the acquisition starts where the lock was last seen, and is
 * redirected if the lock turns out to be in the other store. Thread-safe.
 */
final class LockRoute {
    private final ElectionSettings settings;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private CompletableFuture<Void> earlierClosed = CompletableFuture.allOf();
    private volatile ElectionDriver candidate;
    private int redirects;

    LockRoute(ElectionSettings settings) {
        this.settings = settings;
        String name = settings.options().name();
        Optional<StorePair> pair = StorePair.of(settings.store(), name);
        this.candidate = pair.isEmpty()
                ? ElectionDriver.open(settings)
                : open(pair.get(), pair.get().home(settings.store(), name));
    }

    /**
     * Opens a candidate in one store of the pair. In the store that the lock was not built on, the pair keeps the lease
     * between acquisitions, because the pair knows when that store is no longer needed.
     */
    private ElectionDriver open(StorePair pair, LeaseStore store) {
        if (store == settings.store()) {
            return ElectionDriver.open(settings);
        }
        ElectionSettings there = settings.in(store);
        ElectionDriver opened = ElectionDriver.open(there);
        pair.useUntil(closed);
        pair.keep(opened.loop(), () -> {
            KeptLeases.Lease lease = there.runtime()
                    .keepLease(opened.store(), there.session(), there.options().leavesAtShutdown());
            return () -> lease.release(there.workers());
        });
        return opened;
    }

    ElectionDriver candidate() {
        return candidate;
    }

    /**
     * Replaces the candidate by a new candidate in the store where the lock lives.
     *
     * @throws LockMovedException if this process does not know that store, or the acquisition was redirected too often
     */
    synchronized ElectionDriver redirect(Clearance.Elsewhere elsewhere) {
        if (elsewhere.pair().isEmpty() || ++redirects > Clearance.REDIRECTS_MAX) {
            throw new LockMovedException("lock " + settings.options().name() + ": " + elsewhere.why());
        }
        ElectionDriver left = candidate;
        StorePair pair = elsewhere.pair().get();
        candidate = open(pair, pair.otherThan(left.store()));
        earlierClosed = CompletableFuture.allOf(earlierClosed, left.closeAsync());
        return candidate;
    }

    synchronized CompletableFuture<Void> close() {
        return candidate.closeAsync().runAfterBoth(earlierClosed, () -> closed.complete(null));
    }
}

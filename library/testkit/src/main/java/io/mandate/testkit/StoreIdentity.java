package io.mandate.testkit;

import io.mandate.election.internal.TermOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Assigns an in-memory store the id by which guards detect tokens from a different store. Tests often create a new
 * store each but share a guarded database, whose guards would refuse a new id. So a new store inherits the id of an
 * earlier store that is closed or has no candidates, and has seen no campaign since the new one was created. Stores
 * that are in use at the same time get different ids, until all ids are taken. Thread-safe.
 */
final class StoreIdentity {
    private static final int IDS = TermOrigin.TEST_COUNTER_MAX - TermOrigin.COUNTER_MAX;
    private static final AtomicLong MADE = new AtomicLong();

    /** The last store to get each id, most recent first. This list is also the lock that guards the id fields. */
    private static final List<StoreIdentity> HOLDERS = new ArrayList<>();

    private final long number = MADE.incrementAndGet();
    private volatile long madeAtLastCampaign;
    private volatile boolean hasCandidates;
    private volatile boolean closed;
    private int id;

    /** Notes a campaign in this store, which shows as a new key that has a lease. */
    void campaigned() {
        madeAtLastCampaign = MADE.get();
    }

    void setHasCandidates(boolean any) {
        hasCandidates = any;
    }

    void close() {
        closed = true;
    }

    /** Returns the store's id, which is assigned when its first term needs it. */
    int id() {
        synchronized (HOLDERS) {
            if (id == 0) {
                StoreIdentity ended = HOLDERS.stream()
                        .filter(other -> other.madeAtLastCampaign < number && (other.closed || !other.hasCandidates))
                        .findFirst()
                        .orElse(HOLDERS.size() == IDS ? HOLDERS.get(IDS - 1) : null);
                id = ended == null ? TermOrigin.COUNTER_MAX + 1 + HOLDERS.size() : ended.id;
                HOLDERS.remove(ended);
                HOLDERS.add(0, this);
            }
            return id;
        }
    }
}

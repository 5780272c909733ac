package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.store.Entry;
import java.util.List;

/**
 * This candidate's key in the queue of an election.
 *
 * @param creation the store version at which the key was created, which determines the fencing token
 * @param lease the lease that the key is attached to; a term ends with it at the latest
 */
record QueueEntry(String key, long creation, HeldLease lease) {
    /**
     * Returns the position of this entry among the candidates, which are in the order of creation; -1 if it is missing.
     */
    int indexIn(List<Entry> candidates) {
        for (int index = 0; index < candidates.size(); index++) {
            if (is(candidates.get(index))) {
                return index;
            }
        }
        return -1;
    }

    /**
     * Whether another client has rewritten this key without a lease, so that the key no longer counts as a candidate.
     */
    boolean isWithoutLeaseIn(List<Entry> entries) {
        return entries.stream().anyMatch(entry -> is(entry) && entry.leaseId() == 0);
    }

    private boolean is(Entry entry) {
        return entry.key().equals(key) && entry.creation() == creation;
    }
}

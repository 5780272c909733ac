package io.mandate.election.store.records;

import io.mandate.election.store.Entry;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the keys that this client has recently deleted from its own leases, so that it can delete them again after
 * a database failover. A failover that loses commits can bring such a key back, and it would block its election for as
 * long as the lease is renewed. Confined to the loop.
 *
 * <p>A failover loses only the latest commits, so a deletion is durable if a later renewal of the lease survives. A
 * deletion is therefore remembered until the next renewal is written, and repeated if the store's failover epoch
 * changes before that. If that renewal is itself lost later, forgotten keys may be back, and the lease must end.
 */
final class Deletions {
    /** A key that was deleted, or may have been, and the store's epoch at that time. */
    record Deletion(String key, long creation, long leaseId, long epoch) {
        Deletion(Entry entry, long epoch) {
            this(entry.key(), entry.creation(), entry.leaseId(), epoch);
        }
    }

    private static final class OfLease {
        final Set<Deletion> kept = new LinkedHashSet<>();
        /** The {@link LeaseRecord#renewals} count that must survive for the forgotten deletions to be durable. */
        long reliedOn;
    }

    private final Map<Long, OfLease> leases = new HashMap<>();

    void add(Deletion deletion) {
        leases.computeIfAbsent(deletion.leaseId, id -> new OfLease()).kept.add(deletion);
    }

    List<Deletion> of(long leaseId) {
        OfLease lease = leases.get(leaseId);
        return lease == null ? List.of() : List.copyOf(lease.kept);
    }

    /**
     * Forgets the deletions that were made before this renewal was sent, now that the renewal is written. Deletions of
     * earlier epochs are kept.
     */
    void renewed(LeaseRecord renewal, long epoch, List<Deletion> before) {
        OfLease lease = leases.get(renewal.leaseId());
        for (Deletion deletion : before) {
            if (lease != null && deletion.epoch >= epoch && lease.kept.remove(deletion)) {
                lease.reliedOn = Math.max(lease.reliedOn, renewal.renewals());
            }
        }
    }

    /**
     * Returns the renewal count that the lease's record must have at least. A lower count means that the record was
     * rolled back, so keys whose deletion was forgotten may be back.
     */
    long reliedOn(long leaseId) {
        OfLease lease = leases.get(leaseId);
        return lease == null ? 0 : lease.reliedOn;
    }

    /**
     * Marks a lease's deletions to be repeated once, because the lease's record was rolled back. A restore can roll a
     * record back without changing the epoch.
     */
    void mayBeUndone(long leaseId) {
        for (Deletion deletion : of(leaseId)) {
            add(new Deletion(deletion.key, deletion.creation, leaseId, Long.MIN_VALUE));
        }
    }

    void repeated(Deletion deletion) {
        OfLease lease = leases.get(deletion.leaseId);
        if (lease != null) {
            lease.kept.remove(deletion);
        }
    }

    void leaseEnded(long leaseId) {
        leases.remove(leaseId);
    }
}

package io.mandate.keyspace.api;

import java.util.List;

/**
 * The result of applying a request.
 *
 * @param events the changes, in order, for watchers; all of one revision, except for an expiry, which has a revision
 *     for each lease
 * @param leaseChanges the leases that started or ended
 */
public record Applied(Outcome outcome, List<Event> events, List<LeaseChange> leaseChanges) {

    /** A lease started or ended. */
    public sealed interface LeaseChange {
        long leaseId();
    }

    /** A lease was granted; the leader must expire it when its TTL has passed without a renewal. */
    public record LeaseStarted(Lease lease) implements LeaseChange {
        @Override
        public long leaseId() {
            return lease.id();
        }
    }

    /** A lease was revoked or has expired. */
    public record LeaseEnded(long leaseId) implements LeaseChange {}
}

package io.mandate.keyspace.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a request.
 *
 * @param events the changes, in order, for watchers; all of one revision, except for an expiry, which has a revision
 *     for each lease
 * @param leaseChanges the leases that started or ended
 * @param omitted not null if there were more than {@link #EVENTS_MAX} changes. {@code events} is then empty, and those
 *     who need the changes read them from history
 */
public record Applied(
        Outcome outcome,
        List<Event> events,
        List<LeaseChange> leaseChanges,
        @Nullable Omitted omitted) {
    /** The maximum number of events that are built for one request. They take 2 MB of heap. */
    public static final int EVENTS_MAX = 10_000;

    /** A result with all its events. */
    public Applied(Outcome outcome, List<Event> events, List<LeaseChange> leaseChanges) {
        this(outcome, events, leaseChanges, null);
    }

    public Applied withOutcome(Outcome other) {
        return new Applied(other, events, leaseChanges, omitted);
    }

    /**
     * A summary of a request's changes, which replaces the events if there are too many.
     *
     * @param putBytes the size of the keys and values that were put
     */
    public record Omitted(long putBytes) {}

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

package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waiting candidate's side of early take-over: ends another client's emulated lease before its TTL if the
 * connection that it is {@linkplain BoundLease bound} to has closed. Confined to the loop.
 *
 * <p>When the store reports the connection closed, the lease is read. If the connection is still closed after the grace
 * period, the lease is ended by compare-and-set on the version read, so any renewal in between saves the lease. After a
 * failed request, a connection must first be seen open again, because the same outage may have disconnected a living
 * holder.
 */
final class ClosedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClosedConnections.class);

    private static final int POLLS_PER_GRACE = 3;

    private static final long POLL_NANOS_MIN = 10_000_000;

    /** The longest pause between polls, which is also the pause after a failure. */
    private static final long POLL_NANOS_MAX = 1_000_000_000;

    /**
     * How long a connection is polled after its lease was last read. It exceeds any pause between two polls of an
     * observed lease.
     */
    private static final long INTEREST_NANOS = 15_000_000_000L;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A lease's record as it was read after its connection had closed, and the time at which its grace period ends. */
    private record Grace(LeaseRecord lease, Moment end) {}

    private static final class Observed {
        Moment wanted;
        boolean mustBeSeenOpen;

        @Nullable
        Grace grace;

        Observed(Moment wanted) {
            this.wanted = wanted;
        }
    }

    private final Records records;
    private final Leases leases;
    private final Scheduler loop;
    private final LongConsumer changed;
    private final Map<Long, Observed> observed = new LinkedHashMap<>();
    private boolean polling;

    /**
     * @param changed receives the id of a lease whose connection has closed, once the lease has ended or its holder has
     *     turned out to be alive
     */
    ClosedConnections(Records records, Leases leases, Scheduler loop, LongConsumer changed) {
        this.records = records;
        this.leases = leases;
        this.loop = loop;
        this.changed = changed;
    }

    /**
     * Polls the connection of a lease that was just read, for {@link #INTEREST_NANOS}. Does nothing for a lease that is
     * bound to no connection.
     */
    void observe(long leaseId) {
        if (isBound(leaseId)) {
            Moment now = loop.now();
            observed.computeIfAbsent(leaseId, first -> new Observed(now)).wanted = now;
            if (!polling) {
                polling = true;
                loop.execute(this::poll);
            }
        }
    }

    private boolean isBound(long leaseId) {
        return leases.lastKnown(leaseId).filter(LeaseRecord::isBound).isPresent();
    }

    private void poll() {
        Moment sent = loop.now();
        observed.entrySet()
                .removeIf(
                        lease -> !isBound(lease.getKey()) || sent.nanosSince(lease.getValue().wanted) > INTEREST_NANOS);
        List<LeaseRecord> bound = observed.keySet().stream()
                .flatMap(leaseId -> leases.lastKnown(leaseId).stream())
                .limit(records.guarantees().readAllMax())
                .toList();
        if (bound.isEmpty()) {
            polling = false;
            return;
        }
        records.closedAmong(
                        bound.stream().map(lease -> lease.connection().name()).collect(Collectors.toSet()))
                .thenCompose(closed -> CompletableFuture.allOf(
                        bound.stream().map(lease -> judge(lease, closed, sent)).toArray(CompletableFuture<?>[]::new)))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        observed.values().forEach(lease -> lease.mustBeSeenOpen = true);
                    }
                    loop.schedule(failure == null ? pauseNanos(bound) : POLL_NANOS_MAX, this::poll);
                });
    }

    private CompletableFuture<Void> judge(LeaseRecord lease, Set<String> closed, Moment asked) {
        Observed state = Objects.requireNonNull(observed.get(lease.leaseId()), "only a poll forgets leases");
        Grace grace = state.grace;
        state.grace = null;
        if (!closed.contains(lease.connection().name())) {
            state.mustBeSeenOpen = false;
        } else if (!state.mustBeSeenOpen) {
            if (grace == null || !grace.lease.equals(lease)) {
                return beginGrace(state, lease);
            }
            if (asked.nanosSince(grace.end) >= 0) {
                return end(lease);
            }
            state.grace = grace;
        }
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> beginGrace(Observed state, LeaseRecord known) {
        long graceNanos = known.connection().graceMillis() * NANOS_PER_MILLI;
        return leases.hasEnded(known.leaseId())
                .thenRun(() -> leases.lastKnown(known.leaseId())
                        .filter(read -> read.connection().equals(known.connection()))
                        .ifPresentOrElse(
                                read -> state.grace = new Grace(read, loop.now().plusNanos(graceNanos)),
                                () -> changed.accept(known.leaseId())));
    }

    private CompletableFuture<Void> end(LeaseRecord lease) {
        return leases.endIfStill(lease).thenRun(() -> {
            if (leases.isKnownToHaveEnded(lease.leaseId())) {
                LOG.info(
                        "lease-ended-early lease={} cause=\"its connection was closed\"",
                        Long.toHexString(lease.leaseId()));
            }
            changed.accept(lease.leaseId());
        });
    }

    private long pauseNanos(List<LeaseRecord> bound) {
        long nanos = POLL_NANOS_MAX;
        for (LeaseRecord lease : bound) {
            // Each candidate observes a lease, but only a leader's death leaves work undone.
            if (lease.isOf(Holder.LEADING)) {
                nanos = Math.min(nanos, lease.connection().graceMillis() * NANOS_PER_MILLI / POLLS_PER_GRACE);
            }
        }
        nanos = Math.max(nanos, Math.max(POLL_NANOS_MIN, 2 * records.latencyNanos()));
        for (Observed lease : observed.values()) {
            if (lease.grace != null) {
                nanos = Math.min(nanos, Math.max(0, lease.grace.end.nanosSince(loop.now())));
            }
        }
        return nanos;
    }
}

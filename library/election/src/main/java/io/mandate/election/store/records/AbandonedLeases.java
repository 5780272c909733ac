package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether the holder of an emulated lease has stopped renewing it, and ends the lease if so. Such a lease
 * expires only while another client observes it for its whole duration, which a one-off caller, such as an attempt to
 * lock without waiting, would never do. Confined to the loop.
 *
 * <p>The holder dates each renewal by its wall clock. If the date is recent by this machine's wall clock, the lease
 * counts as alive. Otherwise it is observed until it is renewed, or until {@link Leases} may end it by this machine's
 * monotonic clock. So the comparison of two clocks only decides whether to wait. If they disagree, a caller waits for
 * one renewal in vain, or a dead holder is found out later; no lease ends earlier.
 */
final class AbandonedLeases {
    /**
     * How often a lease is polled in one TTL. A holder renews three times in a TTL, and polling more often than that
     * recognises a living holder soon after a renewal.
     */
    private static final int POLLS_PER_TTL = 12;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Leases leases;
    private final Records records;
    private final Scheduler loop;
    /** The pending verdict for each lease that is being observed, by lease id. All callers share one observation. */
    private final Map<Long, CompletableFuture<Boolean>> observed = new HashMap<>();
    /**
     * The leases that were seen to be renewed although their renewal dates do not look recent, each with the time until
     * which it counts as alive. An entry stays for as long as the renewal that was seen lasts.
     */
    private final Map<Long, Moment> seenAliveUntil = new HashMap<>();

    AbandonedLeases(Leases leases, Records records, Scheduler loop) {
        this.leases = leases;
        this.records = records;
        this.loop = loop;
    }

    /** As {@link io.mandate.election.store.LeaseStore#endIfAbandoned}. */
    CompletableFuture<Boolean> endIfAbandoned(long leaseId) {
        if (leases.isKnownToHaveEnded(leaseId)) {
            return CompletableFuture.completedFuture(true);
        }
        if (leases.hasTimeLeftHere(leaseId)
                || leases.lastKnown(leaseId).filter(this::seemsAlive).isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> verdict = observed.get(leaseId);
        if (verdict == null) {
            verdict = new CompletableFuture<>();
            observed.put(leaseId, verdict);
            poll(leaseId, Optional.empty());
        }
        return verdict.copy();
    }

    private boolean seemsAlive(LeaseRecord lease) {
        Moment now = loop.now();
        seenAliveUntil.values().removeIf(until -> until.nanosSince(now) < 0);
        long ageMillis = now.wallNanos() / NANOS_PER_MILLI - lease.writtenAtMillis();
        return Math.abs(ageMillis) <= lease.lastsMillis() || seenAliveUntil.containsKey(lease.leaseId());
    }

    /**
     * Reads the lease, and either completes its verdict or schedules the next poll.
     *
     * @param before the lease at the last poll of this observation; empty at the first
     */
    private void poll(long leaseId, Optional<LeaseRecord> before) {
        leases.hasEnded(leaseId).whenComplete((ended, failure) -> {
            Optional<LeaseRecord> found = leases.lastKnown(leaseId);
            if (failure != null) {
                verdict(leaseId).completeExceptionally(Causes.unwrap(failure));
            } else if (ended || found.isEmpty()) {
                verdict(leaseId).complete(ended);
            } else if (seemsAlive(found.get())) {
                verdict(leaseId).complete(false);
            } else if (before.isPresent() && !before.equals(found)) {
                seenAliveUntil.put(leaseId, loop.now().plusNanos(found.get().lastsMillis() * NANOS_PER_MILLI));
                verdict(leaseId).complete(false);
            } else {
                loop.schedule(pauseNanos(found.get()), () -> poll(leaseId, found));
            }
        });
    }

    private CompletableFuture<Boolean> verdict(long leaseId) {
        CompletableFuture<Boolean> verdict = observed.remove(leaseId);
        if (verdict == null) {
            throw new AssertionError("lease " + Long.toHexString(leaseId) + " is not observed");
        }
        return verdict;
    }

    private long pauseNanos(LeaseRecord lease) {
        long pauseNanos =
                NANOS_PER_MILLI * Math.max(records.guarantees().pollMillisMin(), lease.ttlMillis() / POLLS_PER_TTL);
        long untilOverNanos = leases.untilOverNanos(lease.leaseId()).orElse(0);
        return Math.min(pauseNanos, Math.max(0, untilOverNanos)) + NANOS_PER_MILLI;
    }
}

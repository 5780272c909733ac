package io.mandate.election.internal.stores.requests;

import io.mandate.election.internal.stores.requests.SendWindow.Limits;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.time.Seldom;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The three prioritised request queues from an event loop to its store: for campaigns and other urgent requests, for
 * routine polls, and for term histories. They throttle bursts, as when all elections campaign again after an outage, so
 * that the load cannot delay renewals until the lease expires (invariant E11). Lease requests bypass the queues.
 * Confined to the loop.
 *
 * <p>A lane waits while one of higher priority has requests queued, but sends at least once a second. The campaign lane
 * aims at twice the store's lowest recent latency plus an allowance for queueing. The other lanes get an eighth of that
 * allowance, so they also back off for the campaigns of other processes.
 */
public final class Lanes {
    private static final Logger LOG = LoggerFactory.getLogger(Lanes.class);

    private static final int WINDOW_INITIAL = 16;
    private static final int WINDOW_MAX = 16 * LeaseStore.BATCH_MAX;

    /**
     * The longest time that requests should queue at the store. It is well below the timeouts of adapters, whose
     * shortest default is a second.
     */
    private static final long QUEUE_NANOS_MAX = 400_000_000;

    /** Low-priority lanes get an eighth of the campaigns' queueing allowance. */
    private static final int YIELDING_PART = 8;

    private static final long TIMEOUT_NANOS_MIN = 100_000_000;
    /** The lower bound of a request's timeout, unless the TTL is shorter. */
    private static final long TIMEOUT_NANOS_LOW = 2_000_000_000;

    /**
     * The shortest queueing time that causes a warning. The warning is logged if a request has waited for longer than
     * both this time and the TTL.
     */
    private static final long OVERLOAD_NANOS_MIN = 2_000_000_000;

    private final LeaseStore store;
    private final long ttlNanos;
    private final Lane urgent;
    private final BatchingStore campaigns;
    private final BatchingStore polls;
    private final BatchingStore histories;
    private final Seldom overloaded = new Seldom();

    /** @param ttlMillis the TTL of the lease whose renewals the requests must not delay */
    public Lanes(LeaseStore adapter, Scheduler loop, long ttlMillis, RandomGenerator random) {
        this.store = CheckedStore.of(adapter);
        this.ttlNanos = ttlMillis * 1_000_000;
        long queueNanos = Math.min(QUEUE_NANOS_MAX, ttlNanos / 8);
        // The timeout must be long enough for the adapter, which may take a third of the TTL for a request. Emulated
        // leases send up to three requests in a row to their adapter.
        boolean emulated = store.guarantees().expiry() == StoreGuarantees.Expiry.OBSERVER;
        long timeoutNanos = Math.clamp(ttlNanos, TIMEOUT_NANOS_MIN, TIMEOUT_NANOS_LOW);
        timeoutNanos = Math.max(timeoutNanos, Math.min(Lane.TIMEOUT_NANOS_MAX, emulated ? ttlNanos : ttlNanos / 3));
        Latency latency = new Latency();
        Limits first = new Limits(WINDOW_INITIAL, WINDOW_INITIAL, WINDOW_MAX, queueNanos, ttlNanos / 3);
        // Polls come all the time, so their window's size is never outdated, and may stay large after an idle time.
        Limits second = yielding(LeaseStore.BATCH_MAX, first);
        Limits third = yielding(WINDOW_INITIAL, first);
        this.urgent = new Lane(store, loop, new SendWindow(first, latency), timeoutNanos, random, null);
        Lane ofPolls = new Lane(store, loop, new SendWindow(second, latency), timeoutNanos, random, urgent);
        Lane ofHistories = new Lane(store, loop, new SendWindow(third, latency), timeoutNanos, random, ofPolls);
        this.campaigns = new BatchingStore(store, loop, urgent);
        this.polls = new BatchingStore(store, loop, ofPolls);
        this.histories = new BatchingStore(store, loop, ofHistories);
    }

    private static Limits yielding(int idleMax, Limits to) {
        return new Limits(to.initial(), idleMax, to.max(), to.queueNanos() / YIELDING_PART, to.targetNanosMax() / 2);
    }

    /**
     * Returns the store for urgent requests, which somebody waits for: those of campaigns, resignations, schedules and
     * observers.
     */
    public LeaseStore campaigns() {
        return campaigns;
    }

    /**
     * Returns the store for routine polls of leaders' own keys and of jobs' listing keys, which nearly never find
     * anything new. Its requests yield to those of {@link #campaigns}.
     */
    public LeaseStore polls() {
        return polls;
    }

    /** Returns the store for term histories, which only people read. Its requests yield to all others. */
    public LeaseStore histories() {
        return histories;
    }

    /** Warns, once for all elections, if campaigns wait for long. */
    public void warnIfOverloaded(Moment now) {
        int waiting = urgent.waitingLongerThan(Math.max(OVERLOAD_NANOS_MIN, ttlNanos), now);
        if (waiting > 0 && overloaded.allows(now)) {
            LOG.warn(
                    "store-overloaded store=\"{}\" waiting={} consequence=\"campaigns take longer; renewals go first\"",
                    LogText.escaped(store.guarantees().store()),
                    waiting);
        }
    }
}

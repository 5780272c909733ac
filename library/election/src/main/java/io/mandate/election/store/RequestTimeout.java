package io.mandate.election.store;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long the requests of one store may take. A timeout that the user has chosen is fixed. A default one follows the
 * TTL: it grows to a third of it, which is the time from one renewal to the next, and to a minute at most. That holds
 * for all requests, because a lease is of no use if its keys cannot be written. Thread-safe.
 *
 * <p>Of several leases the shortest one counts that is being renewed, because a timeout is also how an adapter notices
 * a silent connection. While none is, the longest one counts that was asked for: the store may be too slow for the
 * others.
 *
 * @since 0.1
 */
public final class RequestTimeout {
    private static final int RENEWALS_PER_TTL = 3;
    private static final long MILLIS_MAX = 60_000;

    /** A store whose requests have such a timeout. It tells the timeout of its leases. */
    public interface Owner {
        /** The same for as long as the store is open. */
        RequestTimeout requestTimeout();
    }

    private final Duration least;
    private final LongSupplier nanoTime;

    // Until when each TTL counts, by its milliseconds. Guarded by this, as is followsTtl.
    private final NavigableMap<Long, Long> asked = new TreeMap<>();
    private final NavigableMap<Long, Long> renewed = new TreeMap<>();

    private boolean followsTtl;

    /**
     * A timeout that knows of no lease yet.
     *
     * @param least the timeout without leases
     * @param followsTtl false for a fixed timeout
     */
    public RequestTimeout(Duration least, boolean followsTtl) {
        this(least, followsTtl, System::nanoTime);
    }

    RequestTimeout(Duration least, boolean followsTtl, LongSupplier nanoTime) {
        this.least = least;
        this.followsTtl = followsTtl;
        this.nanoTime = nanoTime;
    }

    /** A timeout that does not follow the TTL. */
    public static RequestTimeout fixed(Duration timeout) {
        return new RequestTimeout(timeout, false);
    }

    /**
     * Lets the timeout of a store follow the TTL, for a program that has opened it with a default of its own. Has no
     * effect on a store that is no {@link Owner}.
     */
    public static void followTtl(LeaseStore store) {
        if (store instanceof Owner owner) {
            owner.requestTimeout().followTtl();
        }
    }

    private synchronized void followTtl() {
        followsTtl = true;
    }

    /** The timeout without leases. */
    public Duration least() {
        return least;
    }

    /** The timeout of a request that begins now. */
    public synchronized Duration present() {
        forgetEnded();
        long ttlMillis = 0;
        if (!renewed.isEmpty()) {
            ttlMillis = renewed.firstKey();
        } else if (!asked.isEmpty()) {
            ttlMillis = asked.lastKey();
        }
        Duration third = Duration.ofMillis(ttlMillis / RENEWALS_PER_TTL);
        return third.compareTo(least) > 0 ? third : least;
    }

    /** Notes that a lease is about to be asked for. */
    public synchronized void granting(long ttlMillis) {
        note(asked, ttlMillis);
    }

    /** Notes that a lease was renewed. */
    public synchronized void renewed(long ttlMillis) {
        note(renewed, ttlMillis);
    }

    private void note(NavigableMap<Long, Long> leases, long ttlMillis) {
        if (followsTtl) {
            leases.merge(
                    Math.min(ttlMillis, RENEWALS_PER_TTL * MILLIS_MAX),
                    nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(ttlMillis),
                    (earlier, later) -> later - earlier > 0 ? later : earlier);
        }
    }

    private void forgetEnded() {
        long now = nanoTime.getAsLong();
        asked.values().removeIf(until -> until - now < 0);
        renewed.values().removeIf(until -> until - now < 0);
    }
}

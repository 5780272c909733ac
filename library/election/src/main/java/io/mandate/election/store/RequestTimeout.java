package io.mandate.election.store;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The timeout for the requests to one store. A timeout that the user has chosen is fixed. A default timeout follows the
 * TTL: it grows to a third of the TTL, which is the interval between renewals, up to a maximum of one minute. The
 * timeout applies to all requests, because a lease is useless if its keys cannot be written.
 *
 * <p>If there are several leases, the shortest TTL that is being renewed counts, because an adapter also detects a
 * silent connection by its timeout. While no lease is being renewed, the longest requested TTL counts, because the
 * store may be too slow for the shorter TTLs. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class RequestTimeout {
    private static final int RENEWALS_PER_TTL = 3;
    private static final long MILLIS_MAX = 60_000;

    /**
     * A store whose requests use a {@link RequestTimeout}. The store reports the grants and renewals of its leases to
     * that timeout.
     */
    public interface Owner {
        /** Returns the timeout of the store's requests, which is the same object for as long as the store is open. */
        RequestTimeout requestTimeout();
    }

    private final Duration least;
    private final LongSupplier nanoTime;

    // The TTLs that were requested, and those that were renewed. Each maps a TTL in milliseconds to the nanoTime until
    // which it counts. Both maps and followsTtl are guarded by this.
    private final NavigableMap<Long, Long> asked = new TreeMap<>();
    private final NavigableMap<Long, Long> renewed = new TreeMap<>();

    private boolean followsTtl;

    /**
     * Creates a timeout that knows of no lease yet.
     *
     * @param least the minimum timeout, which also applies while there is no lease
     * @param followsTtl true if the timeout grows with the TTL, and false for a fixed timeout
     */
    public RequestTimeout(Duration least, boolean followsTtl) {
        this(least, followsTtl, System::nanoTime);
    }

    RequestTimeout(Duration least, boolean followsTtl, LongSupplier nanoTime) {
        this.least = least;
        this.followsTtl = followsTtl;
        this.nanoTime = nanoTime;
    }

    /** Returns a timeout that does not follow the TTL. */
    public static RequestTimeout fixed(Duration timeout) {
        return new RequestTimeout(timeout, false);
    }

    /**
     * Makes the timeout of a store follow the TTL. This is for a program that has opened the store with its own default
     * timeout. Has no effect on a store that is not an {@link Owner}.
     */
    public static void followTtl(LeaseStore store) {
        if (store instanceof Owner owner) {
            owner.requestTimeout().followTtl();
        }
    }

    private synchronized void followTtl() {
        followsTtl = true;
    }

    /** Returns the minimum timeout, which also applies while there is no lease. */
    public Duration least() {
        return least;
    }

    /** Returns the timeout for a request that begins now. */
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

    /** Records that a lease with this TTL, in milliseconds, is about to be requested. */
    public synchronized void granting(long ttlMillis) {
        note(asked, ttlMillis);
    }

    /** Records that a lease with this TTL, in milliseconds, was renewed. */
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

package io.mandate.election.internal.elections.session;

import io.mandate.election.internal.time.Moment;

/**
 * When the holder must assume that its lease has ended: never later than its TTL runs out in the store.
 *
 * <p>The store counts the TTL from the arrival of the request. The holder counts from before it sent the request, and
 * subtracts the drift bound, because its clock may be slower than the store's. (C. Gray, D. Cheriton: Leases. SOSP
 * 1989, §2.)
 *
 * <p>The deadline has passed when it has passed by either clock. The monotonic clock may stand still while the machine
 * is suspended; the wall clock goes on. If the wall clock is set forward, the term ends too early. If it is set back,
 * the monotonic clock still counts. Neither clock helps if a machine is suspended and its wall clock is set back by the
 * same time, both within one TTL: guards must refuse its writes.
 *
 * @param onMonotonicNanos the deadline by the monotonic clock
 * @param onWallNanos the deadline by the wall clock
 */
public record Deadline(long onMonotonicNanos, long onWallNanos) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * The deadline of a lease.
     *
     * @param sent when the grant or the renewal was sent, read before sending
     * @param ttlMillis as the store granted it
     * @param driftBound how much slower this machine's clocks may run than the store's, as a fraction: 0.01 is one
     *     percent
     */
    static Deadline of(Moment sent, long ttlMillis, double driftBound) {
        long heldNanos = (long) (ttlMillis * NANOS_PER_MILLI * (1 - driftBound));
        return new Deadline(sent.monotonicNanos() + heldNanos, sent.wallNanos() + heldNanos);
    }

    /** The remaining nanoseconds; 0 or less when the deadline has passed. */
    public long remainingNanos(Moment now) {
        return Math.min(onMonotonicNanos - now.monotonicNanos(), onWallNanos - now.wallNanos());
    }

    public boolean hasPassed(Moment now) {
        return remainingNanos(now) <= 0;
    }

    /**
     * Whether the deadline has passed by the wall clock but not by the monotonic clock, which suggests that the machine
     * was suspended.
     */
    public boolean passedInSuspension(Moment now) {
        return hasPassed(now) && onMonotonicNanos - now.monotonicNanos() > 0;
    }
}

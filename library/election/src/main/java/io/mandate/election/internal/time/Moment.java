package io.mandate.election.internal.time;

import java.time.Instant;

/**
 * A point in time, read from both the monotonic clock and the wall clock.
 *
 * @param monotonicNanos by {@link System#nanoTime} or a similar clock: it is never set, and may stand still while the
 *     machine is suspended. Only differences between two readings have a meaning
 * @param wallNanos since 1970, by the wall clock: it goes on while the machine is suspended, and may be set forward or
 *     back
 */
public record Moment(long monotonicNanos, long wallNanos) {
    /** The moment this much later by both clocks. */
    public Moment plusNanos(long nanos) {
        return new Moment(monotonicNanos + nanos, wallNanos + nanos);
    }

    /** The time by the wall clock. It may differ from the wall clocks of other machines. */
    public Instant wallTime() {
        return Instant.ofEpochSecond(0, wallNanos);
    }

    /** Nanoseconds from {@code earlier} to this moment by the monotonic clock. */
    public long nanosSince(Moment earlier) {
        return monotonicNanos - earlier.monotonicNanos;
    }
}

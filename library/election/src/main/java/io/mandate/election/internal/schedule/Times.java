package io.mandate.election.internal.schedule;

import java.time.Instant;

/** Compares instants. */
final class Times {
    /** Clocks count nanoseconds in a long, so none shows a time near these, and arithmetic cannot overflow. */
    private static final long SECONDS_MAX = 100_000_000_000L;

    private Times() {}

    static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** Returns a time that was read, or throws an {@link IllegalArgumentException} if no clock can have shown it. */
    static Instant possible(Instant time) {
        if (Math.abs(time.getEpochSecond()) > SECONDS_MAX) {
            throw new IllegalArgumentException("no clock shows " + time);
        }
        return time;
    }
}

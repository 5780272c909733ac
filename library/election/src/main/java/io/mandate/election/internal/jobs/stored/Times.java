package io.mandate.election.internal.jobs.stored;

import java.time.Duration;
import java.time.Instant;

/** Compares two instants or durations, and checks the range of times that were read from the store. */
public final class Times {
    /** The bound of plausible times. It is far beyond any real clock, and keeps arithmetic from overflowing. */
    private static final long SECONDS_MAX = 100_000_000_000L;

    /** The next slot of a job whose trigger names none. */
    public static final Instant NO_SLOT = Instant.parse("5000-01-01T00:00:00Z");

    private Times() {}

    public static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    public static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    public static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    public static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /** Returns a time that was read, or throws an {@link IllegalArgumentException} if no clock can have shown it. */
    static Instant possible(Instant time) {
        if (Math.abs(time.getEpochSecond()) > SECONDS_MAX) {
            throw new IllegalArgumentException("no clock shows " + time);
        }
        return time;
    }
}

package io.mandate.store.kubernetes;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether and when to retry one request after status 429 (Too Many Requests). Confined to one thread at a time.
 *
 * <p>The API server's {@code Retry-After} is at least a second, which is the whole default timeout. So such pauses
 * extend the timeout by up to {@value #ADDED_MILLIS_MAX} ms. A lease request gets no extension, because the lease would
 * expire meanwhile. If its pause does not fit, it is retried once, after half of its remaining time.
 */
final class Throttling {
    private static final long ADDED_MILLIS_MAX = 3_000;

    /** The pause to use if the server's {@code Retry-After} is zero. */
    private static final long PAUSE_MILLIS_MIN = 100;

    /**
     * A pause before a retry.
     *
     * @param isAdded true if the pause extends the request's timeout, false if it counts against the timeout
     */
    record Pause(long millis, boolean isAdded) {}

    private final boolean forLease;
    private final LongSupplier nanoTime;
    private final long endNanos;
    private long addedMillis;
    private boolean wasEarly;

    Throttling(boolean forLease, Duration timeout) {
        this(forLease, timeout, System::nanoTime);
    }

    Throttling(boolean forLease, Duration timeout, LongSupplier nanoTime) {
        this.forLease = forLease;
        this.nanoTime = nanoTime;
        this.endNanos = nanoTime.getAsLong() + timeout.toNanos();
    }

    /** Returns the pause before the next retry, or empty if the request must not be sent again. */
    Optional<Pause> pause(HttpHeaders answer) {
        return answer.firstValue("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,9}"))
                .map(seconds -> Math.max(PAUSE_MILLIS_MIN, TimeUnit.SECONDS.toMillis(Long.parseLong(seconds))))
                .flatMap(this::pause);
    }

    private Optional<Pause> pause(long askedMillis) {
        if (!forLease && addedMillis + askedMillis <= ADDED_MILLIS_MAX) {
            addedMillis += askedMillis;
            return Optional.of(new Pause(askedMillis, true));
        }
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - nanoTime.getAsLong()) + addedMillis;
        if (askedMillis + PAUSE_MILLIS_MIN <= leftMillis) {
            return Optional.of(new Pause(askedMillis, false));
        }
        if (forLease && !wasEarly && leftMillis >= PAUSE_MILLIS_MIN) {
            wasEarly = true;
            return Optional.of(new Pause(Math.min(askedMillis, leftMillis / 2), false));
        }
        return Optional.empty();
    }
}

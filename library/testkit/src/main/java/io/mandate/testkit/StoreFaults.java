package io.mandate.testkit;

/**
 * The faults that occur between a {@link SimulatedStore} and its clients, and how often they occur. The contract of
 * {@link io.mandate.election.store.LeaseStore} allows all of these faults. Fractions are from 0 to 1, and times are in
 * nanoseconds.
 *
 * @param latency how long requests and responses take
 * @param loss how often requests and responses are lost
 * @param lateness how often requests take effect late
 * @param watchCallsLost the fraction of watch notifications that are lost
 * @param timeoutNanos the clients' request timeout. Half of the lost requests fail sooner, with a broken connection
 * @param expiryNanosMax the maximum time by which a lease outlives its TTL
 * @apiNote For applications.
 */
public record StoreFaults(
        Latency latency, Loss loss, Lateness lateness, double watchCallsLost, long timeoutNanos, long expiryNanosMax) {
    private static final long MILLI = 1_000_000;

    /** A reliable network, with a latency of up to one millisecond in each direction and no losses. */
    public static final StoreFaults NONE =
            new StoreFaults(new Latency(MILLI, 0, 0), new Loss(0, 0), new Lateness(0, 0, 0), 0, 1_000 * MILLI, 0);

    /** An unreliable network, on which about one request in ten is affected by a fault. */
    public static final StoreFaults SOME = new StoreFaults(
            new Latency(5 * MILLI, 0.05, 500 * MILLI),
            new Loss(0.03, 0.03),
            new Lateness(0.01, 0.3, 10_000 * MILLI),
            0.05,
            1_000 * MILLI,
            300 * MILLI);

    /**
     * Creates the faults.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public StoreFaults {
        requireFraction("watchCallsLost", watchCallsLost);
        requireNotNegative("expiryNanosMax", expiryNanosMax);
        if (timeoutNanos < 1) {
            throw new IllegalArgumentException(
                    "a timeoutNanos of " + timeoutNanos + " is below 1: a client that does not wait gets no answer");
        }
    }

    /**
     * The latency of requests and responses.
     *
     * @param nanosMax the maximum normal latency in each direction
     * @param slow the fraction of requests, and of responses, that get an extra delay
     * @param slowNanosMax the maximum extra delay
     */
    public record Latency(long nanosMax, double slow, long slowNanosMax) {
        /**
         * Creates the settings.
         *
         * @throws IllegalArgumentException if a value is out of range
         */
        public Latency {
            requireNotNegative("nanosMax", nanosMax);
            requireFraction("slow", slow);
            requireNotNegative("slowNanosMax", slowNanosMax);
        }
    }

    /**
     * How often requests and responses are lost.
     *
     * @param requests the fraction of requests that never reach the store
     * @param answers the fraction of requests that take effect but whose responses are lost
     */
    public record Loss(double requests, double answers) {
        /**
         * Creates the settings.
         *
         * @throws IllegalArgumentException if a value is out of range
         */
        public Loss {
            requireFraction("requests", requests);
            requireFraction("answers", answers);
        }
    }

    /**
     * How often requests take effect late.
     *
     * @param requests the fraction of requests that reach the store late, usually after the caller has timed out
     * @param twice the fraction of requests with a lost response that later take effect a second time
     * @param nanosMax the maximum delay of a late request
     */
    public record Lateness(double requests, double twice, long nanosMax) {
        /**
         * Creates the settings.
         *
         * @throws IllegalArgumentException if a value is out of range
         */
        public Lateness {
            requireFraction("requests", requests);
            requireFraction("twice", twice);
            requireNotNegative("nanosMax", nanosMax);
        }
    }

    private static void requireNotNegative(String name, long nanos) {
        if (nanos < 0) {
            throw new IllegalArgumentException("a " + name + " of " + nanos + " is below 0");
        }
    }

    private static void requireFraction(String name, double fraction) {
        if (!(fraction >= 0 && fraction <= 1)) {
            throw new IllegalArgumentException("a " + name + " of " + fraction + " is not between 0 and 1");
        }
    }

    /** Returns a copy with another maximum for the normal latency. */
    public StoreFaults withLatency(long nanosMax) {
        return with(new Latency(nanosMax, latency.slow(), latency.slowNanosMax()));
    }

    /** Returns a copy in which a fraction of requests and responses get an extra delay of up to {@code nanosMax}. */
    public StoreFaults withSlow(double fraction, long nanosMax) {
        return with(new Latency(latency.nanosMax(), fraction, nanosMax));
    }

    private StoreFaults with(Latency other) {
        return new StoreFaults(other, loss, lateness, watchCallsLost, timeoutNanos, expiryNanosMax);
    }

    /** Returns a copy with the given fractions of lost requests and of lost responses. */
    public StoreFaults withLost(double requests, double answers) {
        return new StoreFaults(
                latency, new Loss(requests, answers), lateness, watchCallsLost, timeoutNanos, expiryNanosMax);
    }

    /**
     * Returns a copy with the given fractions of late requests and of requests that take effect twice. See
     * {@link Lateness}.
     */
    public StoreFaults withLate(double late, double twice, long nanosMax) {
        return new StoreFaults(
                latency, loss, new Lateness(late, twice, nanosMax), watchCallsLost, timeoutNanos, expiryNanosMax);
    }

    /** Returns a copy with the given fraction of lost watch notifications. */
    public StoreFaults withWatchCallsLost(double fraction) {
        return new StoreFaults(latency, loss, lateness, fraction, timeoutNanos, expiryNanosMax);
    }

    /** Returns a copy with another request timeout. */
    public StoreFaults withTimeout(long nanos) {
        return new StoreFaults(latency, loss, lateness, watchCallsLost, nanos, expiryNanosMax);
    }

    /** Returns a copy in which leases expire up to {@code nanosMax} after their TTL. */
    public StoreFaults withExpiryLate(long nanosMax) {
        return new StoreFaults(latency, loss, lateness, watchCallsLost, timeoutNanos, nanosMax);
    }
}

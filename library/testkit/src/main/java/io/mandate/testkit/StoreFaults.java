package io.mandate.testkit;

/**
 * The faults between a {@link SimulatedStore} and its clients, and their frequency. The contract of
 * {@link io.mandate.election.store.LeaseStore} allows all of them.
 *
 * @param latency how long requests and answers take
 * @param loss which requests and answers are lost
 * @param lateness which requests take effect late
 * @param watchCallsLost the fraction of watch notifications that are lost
 * @param timeoutNanos after which a client gives up a request; half of the failures arrive sooner
 * @param expiryNanosMax how long after its TTL a lease may end
 */
public record StoreFaults(
        Latency latency, Loss loss, Lateness lateness, double watchCallsLost, long timeoutNanos, long expiryNanosMax) {
    private static final long MILLI = 1_000_000;

    /** A reliable network: one millisecond in each direction, no losses. */
    public static final StoreFaults NONE =
            new StoreFaults(new Latency(MILLI, 0, 0), new Loss(0, 0), new Lateness(0, 0, 0), 0, 1_000 * MILLI, 0);

    /** An unreliable network: about one request in ten suffers a fault. */
    public static final StoreFaults SOME = new StoreFaults(
            new Latency(5 * MILLI, 0.05, 500 * MILLI),
            new Loss(0.03, 0.03),
            new Lateness(0.01, 0.3, 10_000 * MILLI),
            0.05,
            1_000 * MILLI,
            300 * MILLI);

    public StoreFaults {
        requireFraction("watchCallsLost", watchCallsLost);
        requireNotNegative("expiryNanosMax", expiryNanosMax);
        if (timeoutNanos < 1) {
            throw new IllegalArgumentException(
                    "a timeoutNanos of " + timeoutNanos + " is below 1: a client that does not wait gets no answer");
        }
    }

    /**
     * How long requests and answers take.
     *
     * @param nanosMax the usual maximum, for each direction
     * @param slow the fraction of requests, and of answers, that take longer
     * @param slowNanosMax by how much longer, at most
     */
    public record Latency(long nanosMax, double slow, long slowNanosMax) {
        public Latency {
            requireNotNegative("nanosMax", nanosMax);
            requireFraction("slow", slow);
            requireNotNegative("slowNanosMax", slowNanosMax);
        }
    }

    /**
     * Which requests and answers are lost.
     *
     * @param requests the fraction of requests that never reach the store
     * @param answers the fraction of requests that take effect but whose answers are lost
     */
    public record Loss(double requests, double answers) {
        public Loss {
            requireFraction("requests", requests);
            requireFraction("answers", answers);
        }
    }

    /**
     * Which requests take effect late.
     *
     * @param requests the fraction of requests that reach the store late, mostly after the caller has given up
     * @param twice the fraction of unanswered requests that take effect a second time, late
     * @param nanosMax how late, at most
     */
    public record Lateness(double requests, double twice, long nanosMax) {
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

    /** These faults with another usual latency. */
    public StoreFaults withLatency(long nanosMax) {
        return with(new Latency(nanosMax, latency.slow(), latency.slowNanosMax()));
    }

    /** These faults with a fraction of slow requests and answers. */
    public StoreFaults withSlow(double fraction, long nanosMax) {
        return with(new Latency(latency.nanosMax(), fraction, nanosMax));
    }

    private StoreFaults with(Latency other) {
        return new StoreFaults(other, loss, lateness, watchCallsLost, timeoutNanos, expiryNanosMax);
    }

    /** These faults with a fraction of lost requests and of lost answers. */
    public StoreFaults withLost(double requests, double answers) {
        return new StoreFaults(
                latency, new Loss(requests, answers), lateness, watchCallsLost, timeoutNanos, expiryNanosMax);
    }

    /**
     * These faults with a fraction of late requests, and a fraction of unanswered requests that take effect a second
     * time.
     */
    public StoreFaults withLate(double late, double twice, long nanosMax) {
        return new StoreFaults(
                latency, loss, new Lateness(late, twice, nanosMax), watchCallsLost, timeoutNanos, expiryNanosMax);
    }

    /** These faults with a fraction of lost watch notifications. */
    public StoreFaults withWatchCallsLost(double fraction) {
        return new StoreFaults(latency, loss, lateness, fraction, timeoutNanos, expiryNanosMax);
    }

    /** These faults with another timeout of the clients. */
    public StoreFaults withTimeout(long nanos) {
        return new StoreFaults(latency, loss, lateness, watchCallsLost, nanos, expiryNanosMax);
    }

    /** These faults with leases that end late. */
    public StoreFaults withExpiryLate(long nanosMax) {
        return new StoreFaults(latency, loss, lateness, watchCallsLost, timeoutNanos, nanosMax);
    }
}

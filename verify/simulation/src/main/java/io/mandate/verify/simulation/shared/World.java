package io.mandate.verify.simulation.shared;

import io.mandate.testkit.StoreFaults;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** The times, clocks and faults of the store that the simulations of the library have in common. */
public final class World {
    /** A millisecond in nanoseconds. */
    public static final long MILLI = 1_000_000;

    public static final Duration TTL = Duration.ofSeconds(1);
    public static final double DRIFT_BOUND = 0.02;

    private World() {}

    /** Each kind of fault is on or off, at a random rate: in the absence of some faults, others reach further. */
    public static StoreFaults randomFaults(RandomGenerator random) {
        StoreFaults faults = StoreFaults.NONE
                .withLatency(nanosUpTo(random, random.nextInt(3) == 0 ? 240 : 20))
                .withTimeout(nanosUpTo(random, 2_000) + 200 * MILLI);
        faults = random.nextBoolean() ? faults.withSlow(random.nextDouble(0.2), nanosUpTo(random, 1_500)) : faults;
        faults = random.nextBoolean() ? faults.withLost(random.nextDouble(0.1), random.nextDouble(0.1)) : faults;
        faults = random.nextBoolean()
                ? faults.withLate(random.nextDouble(0.05), random.nextDouble(), nanosUpTo(random, 8_000))
                : faults;
        faults = random.nextBoolean() ? faults.withWatchCallsLost(random.nextDouble(0.5)) : faults;
        return random.nextBoolean() ? faults.withExpiryLate(nanosUpTo(random, 500)) : faults;
    }

    public static long nanosUpTo(RandomGenerator random, long millis) {
        return random.nextLong(millis * MILLI + 1);
    }
}

package io.mandate.verify.simulation.store;

import java.util.random.RandomGenerator;

/**
 * How quick the machines are, and how bad the network is: random in each seed.
 *
 * @param iterationNanosMax the delay before a thread runs that was woken
 * @param fsyncNanosMax the duration of an fsync of the disk
 * @param backgroundNanosMax the duration of a task in the background
 * @param delayNanosMax the delay of a message
 * @param lost the share of frames that are lost
 * @param repeated the share of frames that arrive twice
 */
record Conditions(
        long iterationNanosMax,
        long fsyncNanosMax,
        long backgroundNanosMax,
        long delayNanosMax,
        double lost,
        double repeated) {
    private static final long MILLIS = 1_000_000;

    static final Conditions FAIR = new Conditions(MILLIS / 10, MILLIS / 2, 2 * MILLIS, MILLIS, 0, 0);

    static Conditions random(RandomGenerator random) {
        return new Conditions(
                1 + random.nextLong(random.nextInt(3) > 0 ? MILLIS : 10 * MILLIS),
                1 + random.nextLong(random.nextInt(3) > 0 ? MILLIS : 30 * MILLIS),
                1 + random.nextLong(random.nextInt(3) > 0 ? 5 * MILLIS : 200 * MILLIS),
                1 + random.nextLong(random.nextInt(3) > 0 ? 2 * MILLIS : 40 * MILLIS),
                random.nextInt(3) == 0 ? random.nextDouble(0.1) : 0,
                random.nextInt(3) == 0 ? random.nextDouble(0.1) : 0);
    }
}

package io.mandate.verify.simulation.schedule;

import java.util.List;
import java.util.SplittableRandom;

/**
 * The time scale of an {@link AttemptSimulation}, in seconds. Most seeds are short. The others have a long TTL, so that
 * hours and days cost few events.
 *
 * @param trouble how long slots fail, and faults happen
 * @param calm how long the seed goes on, for the last deadline and for the slots that have waited
 */
record Pace(long period, long ttl, long trouble, long calm) {
    private static final long HOUR = 3_600;
    static final long DAY = 24 * HOUR;

    /** The slots that catching up keeps. */
    private static final long SLOTS_KEPT = 1_000;

    static Pace random(SplittableRandom random) {
        return switch (random.nextInt(30)) {
            case 0 -> new Pace(HOUR, 900, 6 * HOUR, 30 * HOUR);
            case 1, 2 -> new Pace(DAY, 900, 3 * DAY, 30 * HOUR);
            case 3 -> new Pace(10, 60, 300, 3 * HOUR + 900);
            default -> new Pace(List.of(10, 90, 300).get(random.nextInt(3)), 15, 900, 900);
        };
    }

    /** Returns the age up to which a slot that is held up stays due. A fixed delay has no later slots to lose. */
    long holdMax(boolean isDelay) {
        return isDelay ? DAY : Math.min(DAY, SLOTS_KEPT * period);
    }

    /** Returns a bound for the wait for another database or a lock, which is well below {@link #holdMax}. */
    long holdUpMax() {
        return period < HOUR ? 500 : 20 * HOUR;
    }
}

package io.mandate.verify.simulation.change;

import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.Preemptions;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * What all parts of one seed share.
 *
 * @param quiet whether the seed has changes only, and no faults
 */
record Scene(
        VirtualTime time,
        SplittableRandom random,
        Trace trace,
        Violations violations,
        Preemptions preemptions,
        Duration ttl,
        boolean quiet,
        Map<String, Long> counts) {
    static final long SECOND = 1_000_000_000;

    /** Returns how often it has happened now. */
    long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }

    long nanosUpTo(long seconds) {
        return random.nextLong(seconds * SECOND);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}

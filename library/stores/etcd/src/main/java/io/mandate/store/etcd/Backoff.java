package io.mandate.store.etcd;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Pauses between attempts. They are random, because a store that fails does so for all requests and clients at once.
 */
final class Backoff {
    private Backoff() {}

    /** From the upper half of a bound that begins at {@code firstMillis}, and doubles with each earlier failure. */
    static long pauseMillis(long firstMillis, int earlierFailures, int doublingsMax) {
        long boundMillis = firstMillis << Math.min(earlierFailures, doublingsMax);
        return ThreadLocalRandom.current().nextLong(boundMillis / 2, boundMillis + 1);
    }
}

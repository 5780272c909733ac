package io.mandate.cli.election;

import io.mandate.election.store.StoreGuarantees;
import java.time.Duration;

/**
 * Estimates how many requests an idle election sends. {@code EmulatedLeasesCostTest} counts them for stores without
 * leases: with a TTL of 2 s, 3.9 a second for 3 candidates, and 9 a second for 10.
 */
final class RequestEstimate {
    private static final double RENEWALS_PER_TTL = 3;

    /** The renewals per TTL of a waiting candidate that is not next in line. Its lease lasts longer than a TTL. */
    private static final double RENEWALS_PER_TTL_OF_A_WAITING_HOLDER = 0.25;

    private static final double RENEWALS_PER_TTL_OF_THE_NEXT = 1;

    private static final double POLL_SECONDS_MAX = 5;
    private static final double CHECK_SECONDS_MIN = 2;
    private static final double CHECK_SECONDS_MAX = 30;

    private RequestEstimate() {}

    static double perSecond(StoreGuarantees guarantees, int candidates, Duration ttl) {
        double ttlSeconds = ttl.toMillis() / 1e3;
        double checks = candidates / Math.clamp(5 * ttlSeconds, CHECK_SECONDS_MIN, CHECK_SECONDS_MAX);
        if (guarantees.expiry() == StoreGuarantees.Expiry.STORE) {
            return candidates * RENEWALS_PER_TTL / ttlSeconds + checks;
        }
        int waiting = candidates - 1;
        double ofWaiting =
                waiting == 0 ? 0 : RENEWALS_PER_TTL_OF_THE_NEXT + (waiting - 1) * RENEWALS_PER_TTL_OF_A_WAITING_HOLDER;
        double renewals = (RENEWALS_PER_TTL + ofWaiting) / ttlSeconds;
        // The first waiting candidate polls the leader. Each other one polls a waiting candidate, half as often.
        double polls = waiting == 0
                ? 0
                : 1 / Math.min(POLL_SECONDS_MAX, ttlSeconds / 2)
                        + (waiting - 1) / Math.min(POLL_SECONDS_MAX, ttlSeconds);
        return renewals + polls + checks;
    }
}

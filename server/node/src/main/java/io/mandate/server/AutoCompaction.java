package io.mandate.server;

import java.time.Duration;

/**
 * The policy by which the Raft leader automatically compacts the history of revisions.
 *
 * @apiNote For applications.
 */
public sealed interface AutoCompaction {
    /** The policy that never compacts automatically. */
    AutoCompaction OFF = new Off();

    /** The default policy. */
    AutoCompaction WHEN_FULL = new WhenFull();

    /** Compacts the oldest history when a write would exceed the quota, if history takes at least a tenth of it. */
    record WhenFull() implements AutoCompaction {}

    /** Compacts history only when a client requests it. */
    record Off() implements AutoCompaction {}

    /** Compacts history that is older than {@code retention}. */
    record Periodic(Duration retention) implements AutoCompaction {
        /**
         * Creates the policy.
         *
         * @throws IllegalArgumentException if the retention is not positive
         */
        public Periodic {
            if (retention.isNegative() || retention.isZero()) {
                throw new IllegalArgumentException("auto-compaction retention " + retention + " must be positive");
            }
        }
    }

    /** Compacts all history except the latest {@code revisions} revisions. */
    record ByRevision(long revisions) implements AutoCompaction {
        /**
         * Creates the policy.
         *
         * @throws IllegalArgumentException if {@code revisions} is less than 1
         */
        public ByRevision {
            if (revisions < 1) {
                throw new IllegalArgumentException(
                        "auto-compaction retention " + revisions + " must be 1 revision or more");
            }
        }
    }
}

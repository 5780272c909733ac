package io.mandate.keyspace.api;

import java.util.List;

/**
 * A command by which the leader replicates the remaining time of idle leases, so that the next leader does not give
 * them a full TTL again (invariant L4 in ARCHITECTURE.md).
 *
 * <p>Expiry times refer to a replicated lease clock, which this command advances. That clock counts the time for which
 * the group has had a leader while such leases existed. The command is refused if it is applied in another term than
 * {@code leaderTerm}, or after a later checkpoint.
 *
 * @param clockNanos the lease clock when the command was proposed
 * @param renewed the leases that are being renewed, whose recorded expiry time is removed
 * @param ends the expiry times to record; a lease whose grant index differs is skipped
 */
public record LeaseCheckpoint(long leaderTerm, long clockNanos, List<Long> renewed, List<End> ends) implements Command {
    /** When a lease ends, by the lease clock. */
    public record End(long leaseId, long grantIndex, long endNanos) {}

    public LeaseCheckpoint {
        renewed = List.copyOf(renewed);
        ends = List.copyOf(ends);
    }
}

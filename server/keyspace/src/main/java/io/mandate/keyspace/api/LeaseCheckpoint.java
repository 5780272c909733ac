package io.mandate.keyspace.api;

import java.util.List;

/**
 * Advances the lease clock, and says when leases end by it (L4). That clock counts the time for which the group has had
 * a leader while such leases existed. The command is refused if it is applied in another term than {@code leaderTerm},
 * or if a later checkpoint has overtaken it.
 *
 * @param clockNanos the lease clock when the command was proposed
 * @param renewed the leases that are being renewed, and so lose their end
 * @param ends the leases that get one; a lease whose grant index differs is skipped
 */
public record LeaseCheckpoint(long leaderTerm, long clockNanos, List<Long> renewed, List<End> ends) implements Command {
    /** When a lease ends, by the lease clock. */
    public record End(long leaseId, long grantIndex, long endNanos) {}

    public LeaseCheckpoint {
        renewed = List.copyOf(renewed);
        ends = List.copyOf(ends);
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.leaseCheckpoint(this);
    }
}

package io.mandate.server.lease;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Carries the remaining time of leases from one leader to the next (invariant L4 in ARCHITECTURE.md). Confined to the
 * keeper's thread.
 *
 * <p>The keyspace has a clock that only checkpoints advance. When a lease is idle, a checkpoint records its
 * <em>end</em>: its deadline on that clock. A checkpoint each second then ages all such leases at once, however many
 * they are. The next leader goes on from the last checkpoint, so a change of leader adds at most that second, and the
 * time without a leader.
 *
 * <p>The renewal of such a lease waits until a checkpoint has removed its end. Further renewals write nothing, and the
 * next leader gives the lease its full TTL.
 */
final class LeaseCheckpoints {
    static final long INTERVAL_NANOS = 1_000_000_000;

    /**
     * The most lease ends that one checkpoint sets, and the most that it removes. That makes a command of 200 KB, which
     * is applied in a few milliseconds.
     */
    static final int LEASES_MAX = 5_000;

    private final LeaseContext context;
    private final LeaseRequests requests;

    /** The term in which {@link #offsetNanos} was set. */
    private long term;

    /** The time of the keyspace's replicated clock minus the time of the keeper's clock. */
    private long offsetNanos;

    private long proposedClockNanos;
    private long dueNanos;
    private boolean proposing;

    LeaseCheckpoints(LeaseContext context, LeaseRequests requests) {
        this.context = context;
        this.requests = requests;
    }

    /** Starts the time of all leases on the leader: what remains of it, or the full TTL if that is unknown. */
    void resumeAll(Keyspace keyspace) {
        if (term != context.leaderTerm) {
            term = context.leaderTerm;
            proposedClockNanos = keyspace.leaseClockNanos();
            offsetNanos = proposedClockNanos - context.nowNanos;
            dueNanos = context.nowNanos + INTERVAL_NANOS;
            proposing = false;
            context.unsettled.clear();
        }
        context.clock.inherit(context.nowNanos);
        for (Lease lease : keyspace.leases()) {
            if (lease.hasEnd()) {
                context.clock.resume(lease, lease.endNanos() - offsetNanos);
            } else {
                context.clock.start(lease, context.nowNanos);
            }
        }
    }

    /** Proposes a checkpoint if one is due or a renewal waits for it. The keeper runs often while there are leases. */
    void proposeIfDue() {
        if (!context.isLeading() || proposing) {
            return;
        }
        boolean due = context.nowNanos >= dueNanos;
        List<LeaseCheckpoint.End> ends = due ? idleEnds() : List.of();
        if (due && ends.size() < LEASES_MAX) {
            dueNanos = context.nowNanos + INTERVAL_NANOS;
        }
        boolean ages = context.clock.hasCheckpointed() || !context.unsettled.isEmpty();
        if ((due && ages) || requests.waitForCheckpoint()) {
            propose(ends);
        }
    }

    /**
     * Returns the ends of idle leases for the next checkpoint. It returns none while an earlier checkpoint's outcome is
     * unknown, so that all unsettled leases belong to one command.
     */
    private List<LeaseCheckpoint.End> idleEnds() {
        return context.unsettled.isEmpty() && !context.replica.keyspace().isRestoring()
                ? context.clock.takeIdle(context.nowNanos, offsetNanos, LEASES_MAX)
                : List.of();
    }

    private void propose(List<LeaseCheckpoint.End> ends) {
        List<LeaseRequest> renewals = requests.takeForCheckpoint(LEASES_MAX);
        List<Long> renewed = renewals.stream().map(request -> request.leaseId).toList();
        proposedClockNanos = Math.max(proposedClockNanos + 1, context.nowNanos + offsetNanos);
        LeaseCheckpoint checkpoint = new LeaseCheckpoint(term, proposedClockNanos, renewed, ends);
        ends.forEach(end -> context.unsettled.add(end.leaseId()));
        proposing = true;
        context.replica
                .propose(Request.of(checkpoint))
                .whenComplete((outcome, failure) -> context.loop.execute(() -> {
                    requests.checkpointEnded(renewals, failure);
                    resolve(checkpoint, outcome);
                }));
    }

    /**
     * Handles the outcome of a checkpoint. Once one is applied, no lease is unsettled: the keyspace refuses all earlier
     * checkpoints, so it has every end that can ever take effect. After a failure, the ends are proposed again later.
     */
    private void resolve(LeaseCheckpoint checkpoint, @Nullable Outcome outcome) {
        if (checkpoint.leaderTerm() != term) {
            return;
        }
        proposing = false;
        if (outcome instanceof Outcome.Done) {
            context.unsettled.clear();
        } else {
            checkpoint.ends().forEach(end -> context.clock.uncheckpoint(end.leaseId()));
            dueNanos = context.nowNanos + INTERVAL_NANOS;
        }
    }
}

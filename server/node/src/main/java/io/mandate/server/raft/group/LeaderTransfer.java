package io.mandate.server.raft.group;

import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.leader.KnownLeader;
import io.mandate.server.raft.leader.Slowness;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Hands the leadership of a group over to another member (Raft thesis §3.10). Thread-safe. */
public final class LeaderTransfer {
    /**
     * How long a member may take to say whether it is stalled, which is enough for a busy one. If it does not answer,
     * the transfer is attempted anyway.
     */
    private static final long ANSWER_MILLIS_MAX = 2_000;

    private final LoopTasks loop;
    private final PeerNetwork network;
    private final long timeoutNanos;
    private final GroupCore core;
    private final KnownLeader leader;

    LeaderTransfer(GroupContext context, GroupCore core, KnownLeader leader) {
        this.loop = context.loop();
        this.network = context.network();
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(context.settings().requestTimeoutMillis());
        this.core = core;
        this.leader = leader;
    }

    /**
     * Transfers leadership to a member. Completes when that member is known to lead, or fails with BAD_TRANSFEREE or
     * TIMED_OUT.
     */
    public CompletableFuture<Void> to(long member) {
        return loop.submit(() -> core.get().transferLeadership(member))
                .thenCompose(begun -> begun
                        ? awaitLeader(member)
                        : CompletableFuture.failedFuture(new ReplicationException(
                                Kind.BAD_TRANSFEREE, "member " + Long.toHexString(member) + " cannot lead")));
    }

    /** As {@link #to}, but refuses a member that says that it is stalled: writes would wait for it in vain. */
    CompletableFuture<Void> toUnlessStalled(long member) {
        return Slowness.of(network, member, ANSWER_MILLIS_MAX)
                .thenCompose(nanos -> nanos.orElse(0) == Slowness.STALLED
                        ? CompletableFuture.failedFuture(new ReplicationException(
                                Kind.BAD_TRANSFEREE, "member " + Long.toHexString(member) + " is stalled"))
                        : to(member));
    }

    private CompletableFuture<Void> awaitLeader(long member) {
        CompletableFuture<Void> leads = leader.await(known -> known == member);
        Future<?> timeout = loop.schedule(
                () -> leads.completeExceptionally(new ReplicationException(
                        Kind.TIMED_OUT, "member " + Long.toHexString(member) + " has not become the leader in time")),
                timeoutNanos);
        leads.whenComplete((led, failure) -> timeout.cancel(false));
        return leads;
    }
}

package io.mandate.server.raft.placement;

import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.leader.Slowness;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.membership.LivenessProbe;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves groups to their preferred leaders, and transfers leadership when this node stops. A member that lags, or that
 * is stalled, paused or cut off, would delay the group's writes, so it is not chosen. {@link #tick} runs on the node's
 * loop.
 */
public final class LeaderPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);

    /** A successor must answer within this time. The group serves meanwhile. */
    private static final long ANSWER_MILLIS_MAX = 250;

    /** No group is moved to a member whose disk is slower: its election would take too long. */
    private static final long SLOWNESS_NANOS_MAX = 500_000_000;

    /**
     * How often a stopping node probes for a successor. Together, the attempts last as long as the node waits for its
     * hand-over.
     */
    private static final int ATTEMPTS_MAX = 6;

    private final long self;
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final List<RaftGroup> groups;
    private final LivenessProbe probe;
    private final LeaderBalance balance;
    private volatile boolean stopping;

    public LeaderPlacement(
            long self, PeerNetwork network, LoopTasks loop, List<RaftGroup> groups, LivenessProbe probe) {
        this.self = self;
        this.network = network;
        this.loop = loop;
        this.groups = groups;
        this.probe = probe;
        this.balance = new LeaderBalance(groups.size());
    }

    /** The members that can lead, in the order of their addresses, which is the same on all nodes. */
    private List<Long> members() {
        return groups.get(0).replica().members().voters().stream()
                .sorted(Comparator.comparing(ClusterMember::peerUrl))
                .map(ClusterMember::id)
                .toList();
    }

    /**
     * Moves a group to its preferred leader if a move is due. Must be called several times within three seconds. Does
     * nothing if there is only one group, since there is nothing to balance.
     */
    public void tick(long nowNanos) {
        List<Long> members = groups.size() == 1 || stopping ? List.of() : members();
        if (members.isEmpty()) {
            return;
        }
        List<LeaderBalance.GroupView> views = new ArrayList<>();
        for (RaftGroup group : groups) {
            long preferred = preferred(group.number(), members);
            boolean isOther = preferred != self;
            views.add(new LeaderBalance.GroupView(
                    group.replica().leads(), isOther, isOther && network.isConnected(preferred)));
        }
        balance.next(nowNanos, views).ifPresent(group -> move(groups.get(group), preferred(group, members)));
    }

    private static long preferred(int group, List<Long> members) {
        return members.get(LeaderBalance.preferredPosition(group, members.size()));
    }

    private void move(RaftGroup group, long target) {
        CompletableFuture<Boolean> fit =
                group.core().configuration().isVoter(target) && group.core().keepsUp(target)
                        ? Slowness.of(network, target, ANSWER_MILLIS_MAX)
                                .thenApply(nanos -> nanos.orElse(Slowness.STALLED) < SLOWNESS_NANOS_MAX)
                        : CompletableFuture.completedFuture(false);
        CompletableFuture<Void> moved = fit.thenCompose(
                isFit -> isFit && !stopping ? group.transfer().to(target) : CompletableFuture.completedFuture(null));
        moved.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.info(
                        "leader-not-placed group={} member={} cause={}",
                        group.number(),
                        Long.toHexString(target),
                        Quoted.of(ReplicationException.causeOf(failure).getMessage()));
            }
            loop.execute(() -> balance.ended(group.number(), loop.nanoTime()));
        });
    }

    /**
     * Transfers every group that this node leads, all at once; completes when other nodes lead them, or cannot.
     * Thread-safe.
     */
    public CompletableFuture<Void> handOver() {
        stopping = true;
        List<Long> members = members();
        if (members.size() <= 1
                || groups.stream().noneMatch(group -> group.replica().leads())) {
            return CompletableFuture.completedFuture(null);
        }
        return runningMembers(ATTEMPTS_MAX)
                .thenCompose(running -> CompletableFuture.allOf(groups.stream()
                        .filter(group -> group.replica().leads())
                        .map(group -> handOver(group, members, running))
                        .toArray(CompletableFuture<?>[]::new)));
    }

    /**
     * Returns the members that answer a probe. It probes again if no other member has answered, because this node may
     * be the slow one.
     */
    private CompletableFuture<Set<Long>> runningMembers(int attempts) {
        return probe.runningMembers(ANSWER_MILLIS_MAX)
                .thenCompose(running -> attempts == 1 || running.stream().anyMatch(member -> member != self)
                        ? CompletableFuture.completedFuture(running)
                        : runningMembers(attempts - 1));
    }

    private CompletableFuture<Void> handOver(RaftGroup group, List<Long> members, Set<Long> running) {
        List<Long> inOrder = new ArrayList<>(members);
        Collections.rotate(inOrder, -LeaderBalance.preferredPosition(group.number(), members.size()));
        inOrder.retainAll(running);
        return loop.submit(() -> group.core().successor(inOrder))
                .thenCompose(successor -> successor.isPresent()
                        ? group.transfer().to(successor.getAsLong())
                        : CompletableFuture.failedFuture(new IllegalStateException("no other voter answers")))
                .handle((moved, failure) -> {
                    if (failure != null) {
                        LOG.info("hand-over-failed group={} cause={}", group.number(), Quoted.of(cause(failure)));
                    }
                    return null;
                });
    }

    private static String cause(Throwable failure) {
        return ReplicationException.kindOf(failure) == ReplicationException.Kind.STOPPED
                ? "no other member has taken over in time"
                : String.valueOf(ReplicationException.causeOf(failure).getMessage());
    }
}

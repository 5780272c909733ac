package io.mandate.server.raft.placement;

import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.host.RaftDriver;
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
 * is paused or cut off, would delay the group's writes, so it is not chosen. {@link #tick} runs on the node's loop.
 */
public final class LeaderPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);

    /** The lag allowed for a successor: some milliseconds of replication. */
    public static final long LAG_ENTRIES_MAX = 64;

    /** A successor must answer within this time. The group serves meanwhile. */
    private static final long ANSWER_MILLIS_MAX = 250;

    /** Together as long as a node that stops waits for its hand-over. */
    private static final int ATTEMPTS_MAX = 6;

    private final long self;

    private final RaftDriver driver;
    private final List<RaftReplica> replicas;
    private final LeaderBalance balance;
    private volatile boolean stopping;

    public LeaderPlacement(RaftDriver driver) {
        this.self = driver.options().memberId();
        this.driver = driver;
        this.replicas = driver.replicas();
        this.balance = new LeaderBalance(replicas.size());
    }

    /** The members that can lead, in the order of their addresses, which is the same on all nodes. */
    private List<Long> members() {
        return driver.membership().members().voters().stream()
                .sorted(Comparator.comparing(ClusterMember::peerUrl))
                .map(ClusterMember::id)
                .toList();
    }

    /** Must be called several times within three seconds. A single group is not moved: there is nothing to balance. */
    public void tick(long nowNanos) {
        List<Long> members = replicas.size() == 1 || stopping ? List.of() : members();
        if (members.isEmpty()) {
            return;
        }
        List<LeaderBalance.GroupView> views = new ArrayList<>();
        for (RaftReplica replica : replicas) {
            long preferred = preferred(replica.group(), members);
            boolean isOther = preferred != self;
            views.add(new LeaderBalance.GroupView(
                    replica.leads(), isOther, isOther && driver.network().isConnected(preferred)));
        }
        balance.next(nowNanos, views).ifPresent(group -> move(group, preferred(group, members)));
    }

    private static long preferred(int group, List<Long> members) {
        return members.get(LeaderBalance.preferredPosition(group, members.size()));
    }

    private void move(int group, long target) {
        RaftReplica replica = replicas.get(group);
        CompletableFuture<Boolean> fit =
                replica.configuration().isVoter(target) && replica.lagOf(target) <= LAG_ENTRIES_MAX
                        ? driver.membership().isRunning(target, ANSWER_MILLIS_MAX)
                        : CompletableFuture.completedFuture(false);
        CompletableFuture<Void> moved = fit.thenCompose(
                isFit -> isFit && !stopping ? replica.transferTo(target) : CompletableFuture.completedFuture(null));
        moved.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.info(
                        "leader-not-placed group={} member={} cause=\"{}\"",
                        group,
                        Long.toHexString(target),
                        ReplicationException.causeOf(failure).getMessage());
            }
            driver.execute(() -> balance.ended(group, driver.loop().nanoTime()));
        });
    }

    /**
     * Transfers every group that this node leads, all at once; completes when other nodes lead them, or cannot.
     * Thread-safe.
     */
    public CompletableFuture<Void> handOver() {
        stopping = true;
        List<Long> members = members();
        if (members.size() <= 1 || replicas.stream().noneMatch(RaftReplica::leads)) {
            return CompletableFuture.completedFuture(null);
        }
        return runningMembers(ATTEMPTS_MAX)
                .thenCompose(running -> CompletableFuture.allOf(replicas.stream()
                        .filter(RaftReplica::leads)
                        .map(replica -> handOver(replica, members, running))
                        .toArray(CompletableFuture<?>[]::new)));
    }

    /** Asks again if no other member has answered: this node may be the slow one. */
    private CompletableFuture<Set<Long>> runningMembers(int attempts) {
        return driver.membership()
                .runningMembers(ANSWER_MILLIS_MAX)
                .thenCompose(running -> attempts == 1 || running.stream().anyMatch(member -> member != self)
                        ? CompletableFuture.completedFuture(running)
                        : runningMembers(attempts - 1));
    }

    private CompletableFuture<Void> handOver(RaftReplica replica, List<Long> members, Set<Long> running) {
        List<Long> inOrder = new ArrayList<>(members);
        Collections.rotate(inOrder, -LeaderBalance.preferredPosition(replica.group(), members.size()));
        inOrder.retainAll(running);
        return replica.successor(inOrder)
                .thenCompose(successor -> successor.isPresent()
                        ? replica.transferTo(successor.getAsLong())
                        : CompletableFuture.failedFuture(new IllegalStateException("no other voter answers")))
                .handle((moved, failure) -> {
                    if (failure != null) {
                        LOG.info("hand-over-failed group={} cause=\"{}\"", replica.group(), cause(failure));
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

package io.mandate.server.raft.membership;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.identity.ClusterJoin;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a request to change the cluster's {@link Members}. Any node relays the request to the leader of group 0,
 * and retries if the leader changes. The leader validates it by the {@link ChangeRules} and commits it. The
 * {@link GroupReconciler} then reconfigures each group.
 *
 * <p>Thread-safe. The decision itself is taken on the node's loop.
 */
public final class ChangeCoordinator implements MembershipService {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeCoordinator.class);

    /** How long a member may take to show that it runs, before a change of members counts it as down. */
    private static final long ANSWER_MILLIS_MAX = 1_000;

    /** As in etcd, a learner may be promoted once it has this fraction of the leader's log. */
    private static final double READY_PART = 0.9;

    private final ReplicaOptions options;
    private final long self;
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final Retries retries;
    private final List<RaftGroup> groups;
    private final RaftGroup groupZero;
    private final LivenessProbe probe;
    private final GroupReconciler reconciler;
    private final CompletableFuture<String> removal = new CompletableFuture<>();

    public ChangeCoordinator(
            ReplicaOptions options,
            PeerNetwork network,
            LoopTasks loop,
            List<RaftGroup> groups,
            LivenessProbe probe,
            GroupReconciler reconciler) {
        this.options = options;
        this.self = options.memberId();
        this.network = network;
        this.loop = loop;
        this.retries = new Retries(loop, options.settings());
        this.groups = groups;
        this.groupZero = groups.get(0);
        this.probe = probe;
        this.reconciler = reconciler;
    }

    @Override
    public Members members() {
        return groupZero.replica().members();
    }

    @Override
    public String peerScheme() {
        return options.peerScheme();
    }

    @Override
    public CompletableFuture<Members> change(MemberRequest request) {
        CompletableFuture<Members> done = new CompletableFuture<>();
        attempt(request, retries.deadlineNanos(), done);
        return done;
    }

    private void attempt(MemberRequest request, long deadlineNanos, CompletableFuture<Members> done) {
        CompletableFuture<Members> attempt =
                groupZero.replica().leads() ? decide(request, deadlineNanos) : askLeader(request, deadlineNanos);
        attempt.whenComplete((members, failure) -> {
            if (failure == null) {
                done.complete(members);
                return;
            }
            Kind kind = ReplicationException.kindOf(failure);
            boolean repeatable = kind == Kind.NOT_LEADER || kind == Kind.NO_LEADER || kind == Kind.LEADER_CHANGED;
            // A join is not retried here. The joining node asks again by itself, unless the operator has stopped it to
            // mount its volume, and then its old disk must not be replaced.
            if (repeatable && request.kind() != MemberRequest.Kind.JOIN && loop.nanoTime() - deadlineNanos < 0) {
                MemberRequest next = kind == Kind.LEADER_CHANGED ? request.again() : request;
                retries.later(() -> attempt(next, deadlineNanos, done));
            } else {
                done.completeExceptionally(
                        kind == Kind.NOT_LEADER
                                ? new ReplicationException(Kind.NO_LEADER, "no leader was found in time")
                                : ReplicationException.causeOf(failure));
            }
        });
    }

    @Override
    public CompletableFuture<Members> inForce(long member, Members decided) {
        CompletableFuture<Members> done = new CompletableFuture<>();
        if (member == self && !decided.contains(self)) {
            // The leaders stop sending to a removed node, so it learns that its removal is complete only when a peer
            // refuses its connection.
            removal.thenRun(() -> done.complete(decided));
        }
        awaitGroups(member, decided, retries.deadlineNanos(), done);
        return done;
    }

    private void awaitGroups(long member, Members decided, long deadlineNanos, CompletableFuture<Members> done) {
        List<Integer> behind = groups.stream()
                .filter(group ->
                        !ReconfigurationSteps.hasFollowed(group.replica().appliedConfiguration(), member, decided))
                .map(RaftGroup::number)
                .toList();
        if (behind.isEmpty() || done.isDone()) {
            done.complete(decided);
        } else if (loop.nanoTime() - deadlineNanos < 0) {
            retries.later(() -> awaitGroups(member, decided, deadlineNanos, done));
        } else {
            LOG.warn(
                    "members-not-in-force member={} groups={} remedy=\"keep all nodes running, also a removed one\"",
                    Long.toHexString(member),
                    behind);
            done.completeExceptionally(
                    new ReplicationException(Kind.TIMED_OUT, "groups " + behind + " have not followed in time"));
        }
    }

    /** Completes with the reason when another node reports that this node has been removed from all groups. */
    public CompletableFuture<String> removal() {
        return removal;
    }

    private CompletableFuture<Members> askLeader(MemberRequest request, long deadlineNanos) {
        long leader = groupZero.replica().status().leaderId();
        if (leader == ReplicaStatus.NO_LEADER) {
            return CompletableFuture.failedFuture(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
        }
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
        return groupZero
                .leaderCalls()
                .call(leader, PeerMessages.CHANGE_MEMBERS, request.encode(), millis)
                .handle((response, failure) -> {
                    if (failure != null) {
                        boolean neverSent = ReplicationException.causeOf(failure) instanceof TransportException sending
                                && sending.isNeverSent();
                        throw new ReplicationException(
                                neverSent ? Kind.NOT_LEADER : Kind.LEADER_CHANGED,
                                String.valueOf(failure.getMessage()));
                    }
                    return MemberResponse.decode(response).members();
                });
    }

    /** Decides a change on the leader of group 0. */
    private CompletableFuture<Members> decide(MemberRequest request, long deadlineNanos) {
        return displacedBy(request)
                .map(this::requireDispensable)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(now -> probe.runningMembers(ANSWER_MILLIS_MAX))
                .thenCompose(running -> {
                    displacedBy(request).ifPresent(member -> requireStopped(member, running));
                    return decide(request, running, deadlineNanos);
                });
    }

    /**
     * Returns the member that a joining node would displace, which has the same peer URL but not the same disk. It is
     * empty for other requests.
     */
    private Optional<ClusterMember> displacedBy(MemberRequest request) {
        return members()
                .at(request.peerUrl())
                .filter(member -> request.kind() == MemberRequest.Kind.JOIN
                        && !member.disk().equals(request.disk()));
    }

    /**
     * Refuses the join if the displaced member is running. Two nodes with the same URL are a mistake, which must not
     * cost the running node its membership.
     */
    private static void requireStopped(ClusterMember member, Set<Long> running) {
        if (running.contains(member.id())) {
            throw new ReplicationException(
                    Kind.PEER_URL_EXISTS,
                    "member " + member + " is running: stop it first, or give this node a peer URL of its own");
        }
    }

    /**
     * Fails unless every group has a majority without the displaced member. Its disk may merely be unmounted, and could
     * otherwise hold the only copy of an entry. Group 0 is not checked here, because committing the change proves its
     * majority.
     */
    private CompletableFuture<Void> requireDispensable(ClusterMember member) {
        return CompletableFuture.allOf(groups.stream()
                .skip(1)
                .filter(group -> !member.disk().equals(ClusterMember.NO_DISK))
                .map(group -> group.replica().readBarrier().exceptionally(failure -> {
                    throw new ReplicationException(
                            Kind.TIMED_OUT,
                            "group " + group.number() + " has no majority without member " + member
                                    + ", whose disk may have the only copy of a write: see no-leader in the logs");
                }))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Members> decide(MemberRequest request, Set<Long> running, long deadlineNanos) {
        return loop.submit(() ->
                        groupZero.configurations().add(present -> changed(present, request, running), deadlineNanos))
                .thenCompose(decided -> decided)
                .thenApply(decided -> {
                    LOG.info("members-decided change={} members={}", request.kind(), Members.of(decided));
                    loop.execute(reconciler::tick);
                    return Members.of(decided);
                });
    }

    private Configuration changed(Configuration present, MemberRequest request, Set<Long> running) {
        Members before = Members.of(present);
        Members next = ChangeRules.apply(request, before, new LeaderHealth(running));
        if (request.kind() == MemberRequest.Kind.JOIN && !next.removed().equals(before.removed())) {
            ChangeRules.requireMajorityKept(present.voters(), next);
        }
        return present.with(next);
    }

    /** What the leader of group 0 knows of the others. */
    private final class LeaderHealth implements ChangeRules.Health {
        private final Set<Long> started = groupZero.replica().keyspace().members().stream()
                .map(io.mandate.keyspace.api.Member::id)
                .collect(Collectors.toSet());

        private final Set<Long> running;

        LeaderHealth(Set<Long> running) {
            this.running = running;
        }

        @Override
        public boolean isStarted(long member) {
            return started.contains(member);
        }

        @Override
        public boolean isRunning(long member) {
            return member == self || running.contains(member);
        }

        @Override
        public boolean isReady(long member) {
            return isRunning(member) && groupZero.core().partOf(member) >= READY_PART;
        }
    }

    /** Registers the handlers for other nodes' requests to change the members, and to join. */
    public void handleCalls() {
        network.handle(0, PeerMessages.CHANGE_MEMBERS, request -> {
            MemberRequest change = MemberRequest.decode(ByteBuffer.wrap(request));
            return answered(
                    groupZero.replica().leads()
                            ? decide(change, retries.deadlineNanos())
                            : CompletableFuture.failedFuture(ReplicationException.notLeader()));
        });
        network.handleJoins(request -> {
            ClusterJoin.Request join = ClusterJoin.Request.decode(ByteBuffer.wrap(request));
            return answered(
                    Identity.rejectionOfGroups(join.groups(), options.settings().groups())
                            .map(reason -> CompletableFuture.<Members>failedFuture(
                                    new ReplicationException(Kind.MEMBER_NOT_FOUND, reason)))
                            .orElseGet(() -> change(join.request())));
        });
    }

    private CompletableFuture<byte[]> answered(CompletableFuture<Members> change) {
        return change.handle((members, failure) -> {
            if (failure == null) {
                return new MemberResponse(options.clusterId(), members).encode();
            }
            return MemberResponse.encode(
                    ReplicationException.causeOf(failure) instanceof ReplicationException known
                            ? known
                            : new ReplicationException(Kind.LEADER_CHANGED, String.valueOf(failure.getMessage())));
        });
    }
}

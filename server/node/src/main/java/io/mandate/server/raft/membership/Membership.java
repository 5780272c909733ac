package io.mandate.server.raft.membership;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.host.RaftDriver;
import io.mandate.server.raft.identity.ClusterJoin;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of the cluster at one node. {@link Members} are decided by the leader of group 0. It tells the leaders of
 * the other groups; each leader moves its group towards them, one step of {@link ReconfigurationSteps} after the other;
 * and each node connects to those that its groups have.
 *
 * <p>Thread-safe. What is marked so runs on the node's loop.
 */
public final class Membership implements MembershipService {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    /** The pause between two attempts to change the members, and between two steps of a group. */
    private static final long RETRY_MILLIS = 50;

    /** How long a member may take to show that it runs, before a change of members counts it as down. */
    private static final long ANSWER_MILLIS_MAX = 1_000;

    /** etcd's: a learner is ready with so much of the leader's log. */
    private static final double READY_PART = 0.9;

    /** Nodes that have connected while nobody could say whether they are members. */
    private static final int STRANGERS_MAX = Configuration.MEMBERS_MAX;

    private final RaftDriver driver;
    private final ReplicaOptions options;
    private final PeerNetwork network;
    private final NodeLoop loop;
    private final long self;
    private final CompletableFuture<String> removal = new CompletableFuture<>();

    /** The latest URLs that members have given themselves, by id; newer than the decided ones after a move. */
    private final Map<Long, String> reported = new ConcurrentHashMap<>();

    /** The URLs of all members of this node's groups, by id, including those that are leaving. */
    private volatile Map<Long, String> connectable;

    /**
     * All members of this node's groups, of which one that is leaving may not have said where it is; and whether every
     * group has the latest members here, for good. Otherwise one that another node needs may be unknown here.
     */
    private volatile Known known;

    private record Known(Set<Long> members, boolean isComplete) {}

    // Only the loop uses what follows.

    /** Whether the groups are restored from the disk: their members are not known before. */
    private boolean started;

    private final Set<Integer> informing = new HashSet<>();
    private boolean scheduled;
    private String checkedUrl = "";

    public Membership(RaftDriver driver) {
        this.driver = driver;
        this.options = driver.options();
        this.network = driver.network();
        this.loop = driver.loop();
        this.self = options.memberId();
        this.connectable = Members.initial(options).peerUrls();
        this.known = new Known(connectable.keySet(), false);
    }

    private RaftReplica groupZero() {
        return driver.replicas().get(0);
    }

    @Override
    public Members members() {
        return groupZero().members();
    }

    // Who may connect.

    /** Whether a node belongs to the cluster, or to a group that it has not left yet. */
    public boolean isMember(long id) {
        return known.members().contains(id) || members().contains(id);
    }

    /** Whether a node was a member of the cluster, and no group of this node has it any more. */
    public boolean isRemoved(long id) {
        Known present = known;
        return present.isComplete()
                && !present.members().contains(id)
                && members().removed().contains(id);
    }

    /**
     * Without a leader, or while a group is behind, an unknown node may be a member that is needed to elect one, or
     * that leads. Raft does not need this check at all (thesis §4.1); it keeps nodes away that do not belong here.
     */
    public boolean mayBeNew() {
        return (!known.isComplete() || !groupZero().status().hasLeader()) && reported.size() < STRANGERS_MAX;
    }

    /** The peer URLs of those that are {@linkplain #isMember members}, by their ids. */
    public Map<Long, String> peerUrls() {
        Map<Long, String> urls = new HashMap<>(members().peerUrls());
        urls.putAll(connectable);
        return urls;
    }

    @Override
    public String peerScheme() {
        return driver.options().peerScheme();
    }

    public boolean mayConnect(long id) {
        return isMember(id) || mayBeNew();
    }

    /** A node that may connect says where it is: after a move, this node may not know that yet. */
    public void isAt(long id, String peerUrl) {
        if (ClusterMember.isPeerUrl(peerUrl)
                && !peerUrl.equals(connectable.get(id))
                && !peerUrl.equals(reported.put(id, peerUrl))) {
            driver.execute(this::connect);
        }
    }

    /** Connects to the members that the groups have now. Runs on the loop. */
    private void connect() {
        if (!started) {
            return;
        }
        // Before a leader has added this node, it answers every node that connects to it.
        driver.replicas().stream()
                .map(replica -> Members.of(replica.configuration()))
                .max(Comparator.comparing(Members::version))
                .filter(latest -> latest.version() > 0)
                .ifPresent(this::know);
        Map<Long, String> urls = new HashMap<>(connectable);
        reported.keySet().removeIf(member -> !urls.containsKey(member) && !mayBeNew());
        reported.forEach(urls::putIfAbsent);
        urls.remove(self);
        network.changeMembers(urls.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, member -> addresses(member.getKey(), member.getValue()))));
    }

    private void know(Members latest) {
        Set<Long> present = new HashSet<>();
        boolean complete = true;
        for (RaftReplica replica : driver.replicas()) {
            Configuration configuration = replica.configuration();
            present.addAll(configuration.members());
            // A leader that removes itself needs its connections to commit that, and to name its successor.
            present.addAll(replica.appliedConfiguration().members());
            if (replica.status().hasLeader()) {
                present.add(replica.status().leaderId());
            }
            complete &= replica.isConfigurationCommitted()
                    && Members.of(configuration).version() == latest.version();
        }
        Map<Long, String> urls = new HashMap<>();
        for (long member : present) {
            Optional.ofNullable(connectable.getOrDefault(member, reported.get(member)))
                    .ifPresent(url -> urls.put(member, url));
        }
        for (ClusterMember member : latest.list()) {
            present.add(member.id());
            urls.put(member.id(), member.peerUrl());
        }
        connectable = Map.copyOf(urls);
        known = new Known(Set.copyOf(present), complete);
    }

    private List<InetSocketAddress> addresses(long member, String url) {
        return Stream.of(url, reported.getOrDefault(member, url))
                .distinct()
                .map(ClusterMember::address)
                .toList();
    }

    // Changes.

    private void later(Runnable task) {
        try {
            loop.schedule(() -> driver.execute(task), TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        } catch (RejectedExecutionException stopping) {
            LOG.debug("change-of-members-dropped cause=\"the node is stopping\"");
        }
    }

    /** After the request timeout. */
    private long deadlineNanos() {
        return loop.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(options.settings().requestTimeoutMillis());
    }

    @Override
    public CompletableFuture<Members> change(MemberRequest request) {
        CompletableFuture<Members> done = new CompletableFuture<>();
        attempt(request, deadlineNanos(), done);
        return done;
    }

    private void attempt(MemberRequest request, long deadlineNanos, CompletableFuture<Members> done) {
        RaftReplica group = groupZero();
        CompletableFuture<Members> attempt =
                group.leads() ? decide(request, deadlineNanos) : askLeader(request, deadlineNanos);
        attempt.whenComplete((members, failure) -> {
            if (failure == null) {
                done.complete(members);
                return;
            }
            Kind kind = ReplicationException.kindOf(failure);
            boolean repeatable = kind == Kind.NOT_LEADER || kind == Kind.NO_LEADER || kind == Kind.LEADER_CHANGED;
            if (repeatable && loop.nanoTime() - deadlineNanos < 0) {
                MemberRequest next = kind == Kind.LEADER_CHANGED ? request.again() : request;
                later(() -> attempt(next, deadlineNanos, done));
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
            // The leaders stop sending to this node, which hears of the end only when it is refused.
            removal.thenRun(() -> done.complete(decided));
        }
        awaitGroups(member, decided, deadlineNanos(), done);
        return done;
    }

    private void awaitGroups(long member, Members decided, long deadlineNanos, CompletableFuture<Members> done) {
        List<Integer> behind = driver.replicas().stream()
                .filter(replica -> !ReconfigurationSteps.hasFollowed(replica.appliedConfiguration(), member, decided))
                .map(RaftReplica::group)
                .toList();
        if (behind.isEmpty() || done.isDone()) {
            done.complete(decided);
        } else if (loop.nanoTime() - deadlineNanos < 0) {
            later(() -> awaitGroups(member, decided, deadlineNanos, done));
        } else {
            LOG.warn(
                    "members-not-in-force member={} groups={} remedy=\"keep all nodes running, also a removed one\"",
                    Long.toHexString(member),
                    behind);
            done.completeExceptionally(
                    new ReplicationException(Kind.TIMED_OUT, "groups " + behind + " have not followed in time"));
        }
    }

    /** Completes with the reason when another node says that no group has this one any more. */
    public CompletableFuture<String> removal() {
        return removal;
    }

    private CompletableFuture<Members> askLeader(MemberRequest request, long deadlineNanos) {
        long leader = groupZero().status().leaderId();
        if (leader == 0) {
            return CompletableFuture.failedFuture(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
        }
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
        return groupZero()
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
        return runningMembers(ANSWER_MILLIS_MAX).thenCompose(running -> {
            if (request.kind() == MemberRequest.Kind.JOIN) {
                requireVacant(request, running);
            }
            return decide(request, running, deadlineNanos);
        });
    }

    /** Two nodes with the same URL are a mistake, which must not cost the running one its place. */
    private void requireVacant(MemberRequest request, Set<Long> running) {
        members()
                .at(request.peerUrl())
                .filter(member -> !member.disk().equals(request.disk()) && running.contains(member.id()))
                .ifPresent(member -> {
                    throw new ReplicationException(
                            Kind.PEER_URL_EXISTS,
                            "member " + member + " is running: stop it first, or give this node a peer URL of its own");
                });
    }

    /** Asks all members: the connection to a host that is dead, paused or cut off stays open for a while. */
    public CompletableFuture<Set<Long>> runningMembers(long answerMillisMax) {
        Set<Long> running = ConcurrentHashMap.newKeySet();
        CompletableFuture<?>[] answers = members().list().stream()
                .map(member -> isRunning(member.id(), answerMillisMax).thenAccept(runs -> {
                    if (runs) {
                        running.add(member.id());
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).thenApply(all -> running);
    }

    public CompletableFuture<Boolean> isRunning(long member, long answerMillisMax) {
        return member == self
                ? CompletableFuture.completedFuture(true)
                : network.call(member, 0, PeerMessages.IS_RUNNING, new byte[0], answerMillisMax)
                        .handle((answer, failure) -> failure == null);
    }

    private CompletableFuture<Members> decide(MemberRequest request, Set<Long> running, long deadlineNanos) {
        return driver.submit(() -> groupZero()
                        .changeConfiguration(
                                present -> present.with(
                                        ChangeRules.apply(request, Members.of(present), new LeaderHealth(running))),
                                deadlineNanos))
                .thenCompose(decided -> decided)
                .thenApply(decided -> {
                    LOG.info("members-decided change={} members={}", request.kind(), Members.of(decided));
                    driver.execute(this::tick);
                    return Members.of(decided);
                });
    }

    /** What the leader of group 0 knows of the others. */
    private final class LeaderHealth implements ChangeRules.Health {
        private final Set<Long> started = groupZero().keyspace().members().stream()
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
            return isRunning(member) && groupZero().partOf(member) >= READY_PART;
        }
    }

    /** Registers what other nodes ask this one. */
    public void handleCalls() {
        network.handle(0, PeerMessages.IS_RUNNING, request -> CompletableFuture.completedFuture(new byte[0]));
        network.handle(0, PeerMessages.CHANGE_MEMBERS, request -> {
            MemberRequest change = MemberRequest.decode(ByteBuffer.wrap(request));
            return answered(
                    groupZero().leads()
                            ? decide(change, deadlineNanos())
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
        for (RaftReplica replica : driver.replicas()) {
            network.handle(
                    replica.group(),
                    PeerMessages.FOLLOW_MEMBERS,
                    request -> follow(replica, Members.read(ByteBuffer.wrap(request)))
                            .thenApply(followed -> new byte[0]));
        }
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

    // The way of the groups to the members that were decided.

    /** Continues. Must be called regularly, on the loop, once the groups are restored. */
    public void tick() {
        started = true;
        connect();
        if (known.isComplete() && groupZero().status().hasLeader()) {
            members().find(self).map(ClusterMember::peerUrl).ifPresent(this::warnIfElsewhere);
        }
        boolean active = false;
        for (RaftReplica replica : driver.replicas()) {
            if (groupZero().leads()) {
                active |= inform(replica, members());
            }
            if (replica.leads()) {
                active |= step(replica);
            }
        }
        if (active && !scheduled) {
            scheduled = true;
            later(() -> {
                scheduled = false;
                tick();
            });
        }
    }

    /** Connections that exist are kept, so a wrong URL would only show after a restart. */
    private void warnIfElsewhere(String decidedUrl) {
        String ownUrl = options.peerUrl(options.ownAddress());
        if (!decidedUrl.equals(checkedUrl) && !Members.isSameUrl(decidedUrl, ownUrl)) {
            LOG.warn(
                    "peer-url-differs decided={} own={} remedy=\"restart this node there, or 'member update' it\"",
                    decidedUrl,
                    ownUrl);
        }
        checkedUrl = decidedUrl;
    }

    /** Tells the leader of another group which members were decided; returns whether that is necessary. */
    private boolean inform(RaftReplica replica, Members decided) {
        if (Members.of(replica.configuration()).version() >= decided.version()) {
            return false;
        }
        long leader = replica.status().leaderId();
        if (leader != 0 && informing.add(replica.group())) {
            byte[] members = new byte[decided.bytes()];
            decided.write(ByteBuffer.wrap(members));
            CompletableFuture<?> informed = leader == self
                    ? follow(replica, decided)
                    : replica.leaderCalls().call(leader, PeerMessages.FOLLOW_MEMBERS, members);
            informed.whenComplete((followed, failure) -> driver.execute(() -> informing.remove(replica.group())));
        }
        return true;
    }

    /** A group that this node leads takes over members that were decided later than its own. */
    private CompletableFuture<Configuration> follow(RaftReplica replica, Members decided) {
        return change(
                replica,
                present -> decided.version() > Members.of(present).version() ? present.with(decided) : present);
    }

    /** Takes the next step of a group that this node leads; returns whether there will soon be another one. */
    private boolean step(RaftReplica replica) {
        Configuration present = replica.configuration();
        Members members = Members.of(present);
        if (ReconfigurationSteps.isDone(present, members)) {
            return false;
        }
        boolean changes = !next(replica, present).equals(present);
        if (changes && !replica.isChangingConfiguration()) {
            change(replica, latest -> next(replica, latest));
        }
        return changes || present.learners().stream().anyMatch(network::isConnected);
    }

    private Configuration next(RaftReplica replica, Configuration present) {
        return ReconfigurationSteps.next(present, Members.of(present), self, replica::isInSync);
    }

    private CompletableFuture<Configuration> change(RaftReplica replica, UnaryOperator<Configuration> change) {
        return replica.changeConfiguration(change, deadlineNanos()).whenComplete((changed, failure) -> {
            if (failure == null) {
                LOG.info("group-members group={} {}", replica.group(), changed);
                driver.execute(this::tick);
            }
        });
    }
}

package io.mandate.server.raft.host;

import io.mandate.raft.Configuration;
import io.mandate.raft.Message;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.raft.Ready;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.meter.Histogram;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.loop.LoopEvents;
import io.mandate.server.raft.membership.Membership;
import io.mandate.server.raft.placement.LeaderPlacement;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.server.raft.transport.TransportException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the loop of a node does for the replicas of all groups: it handles all messages, writes the log and applies what
 * is committed. It gets time, network, disk and threads from its {@link RaftHost}.
 *
 * <p>The loop works in turns. A turn follows each round of reading from connections, and handles everything that has
 * arrived, for all groups: it sends a frame to each member, and forces the log once. What arrives meanwhile is the next
 * turn's, so batches are as large as the load makes them.
 *
 * <p>Thread-safe are {@link #wake}, {@link #execute}, {@link #submit} and what has to do with the start and the end;
 * everything else runs on the loop, as one of its {@link LoopEvents}. Futures and listeners are called in the middle of
 * an event, so whatever they can call only adds to a queue, which a later event takes up.
 */
public final class RaftDriver {
    private static final Logger LOG = LoggerFactory.getLogger(RaftDriver.class);

    /** The interval of checks for overdue requests, while there are requests. */
    private static final long EXPIRY_NANOS = 50_000_000;

    /** The interval of removing superseded history from memory, and of looking after the places of leaders. */
    private static final long HOUSEKEEPING_NANOS = 1_000_000_000;

    /** A larger frame is sent before the turn ends: the receiver can begin with it. */
    private static final int FRAME_BYTES = 1 << 20;

    private final ReplicaOptions options;
    private final PeerVersions versions;
    private final NodeLoop loop;
    private final PeerNetwork network;
    private final Executor background;
    private final RandomGenerator random;
    private final List<RaftReplica> replicas;
    private final Membership membership;
    private final LeaderPlacement placement;
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private final AtomicBoolean woken = new AtomicBoolean();

    // Only the loop uses what follows.

    private final LoopEvents events = new LoopEvents(this::failed);
    private final LogWrites writes;
    private final Map<Long, ByteBuf> frames = new HashMap<>();
    private final Map<Long, Heartbeat> heartbeats = new HashMap<>();

    /** Null before the start and after the end. */
    private @Nullable SegmentLog log;

    private @Nullable Future<?> timer;
    private long timerNanos;

    /** Null until {@link #drain} is called. */
    private @Nullable CompletableFuture<Void> drained;

    /** The last heartbeat to a member, whose response is awaited. */
    private record Heartbeat(long previousIndex, long sentNanos) {}

    /**
     * Creates the replicas; {@link #start} restores them.
     *
     * @param background reads and writes snapshots and old entries, one task at a time
     * @param logWriter writes the log if its disk is slow, one task at a time
     * @param random spreads elections
     */
    public RaftDriver(
            ReplicaOptions options,
            PeerVersions versions,
            NodeLoop loop,
            PeerNetwork network,
            Executor background,
            Executor logWriter,
            RandomGenerator random) {
        this.options = options;
        this.versions = versions;
        this.loop = loop;
        this.network = network;
        this.background = background;
        this.random = random;
        this.replicas = IntStream.range(0, options.settings().groups())
                .mapToObj(group -> new RaftReplica(this, group))
                .toList();
        this.membership = new Membership(this);
        this.placement = new LeaderPlacement(this);
        this.writes = new LogWrites(this, logWriter, this::written);
    }

    /** Completes with the reason if a group, or the log, fails; the node is then unusable. */
    public CompletableFuture<String> failure() {
        return failure;
    }

    /**
     * Restores all groups from the disk, and begins to take turns. The caller passes on what happens in the network
     * from then on.
     *
     * @param initial the members with which the groups began, or none if this member must be added to them
     * @throws IdentityException if a newer release has written the log
     * @throws DamagedLogException if a snapshot before the log is missing or damaged
     */
    public void start(SegmentLog opened, Configuration initial) {
        replicas.forEach(replica -> replica.start(opened, initial));
        membership.handleCalls();
        execute(() -> {
            log = opened;
            membership.tick();
        });
        loop.schedule(this::keepHouse, HOUSEKEEPING_NANOS);
    }

    /** Makes the loop take a turn, for something that was added to a replica. */
    public void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            try {
                loop.executeAfterReading(this::turn);
            } catch (RejectedExecutionException stopping) {
                // stop() fails what is waiting
            }
        }
    }

    /** Runs a task on the loop, and then a turn. After {@link #stop} it has no effect. */
    public void execute(Runnable task) {
        try {
            loop.execute(() -> {
                events.handle(task);
                wake();
            });
        } catch (RejectedExecutionException stopping) {
            LOG.debug("task-dropped cause=\"the node is stopping\"");
        }
    }

    /** Runs a task on the loop and returns its result; fails with STOPPED if the node has ended, or does by it. */
    public <T> CompletableFuture<T> submit(Supplier<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            loop.execute(() -> {
                events.handle(() -> result.complete(task.get()));
                if (!result.isDone()) {
                    result.completeExceptionally(ReplicationException.stopping());
                }
                wake();
            });
        } catch (RejectedExecutionException stopping) {
            result.completeExceptionally(ReplicationException.stopping());
        }
        return result;
    }

    /** A bug, or a failure of the disk, ends the node. No turn follows that would answer or expire its requests. */
    private void failed(String reason) {
        failure.complete(reason);
        replicas.forEach(RaftReplica::stop);
    }

    // What happens in the network.

    public void connected(long member) {
        replicas.forEach(replica -> replica.connected(member));
    }

    /** Whether a node was removed from the cluster, so that it must end. */
    public boolean hasRemoved(long member) {
        return membership.isRemoved(member);
    }

    /**
     * Another node connects, and says where it is: after a change, this node may not know that yet.
     *
     * @return whether it may connect now; otherwise it tries again later
     */
    public boolean introduced(long member, String peerUrl) {
        boolean admitted = membership.mayConnect(member);
        if (admitted) {
            membership.isAt(member, peerUrl);
        }
        return admitted;
    }

    /** A member's process has died. */
    public void died(long member) {
        replicas.forEach(replica -> replica.died(member));
    }

    /** Another member has sent a frame of messages. */
    public void receive(long from, ByteBuf frame) {
        long nowNanos = loop.nanoTime();
        while (frame.isReadable()) {
            int group = frame.readableBytes() < 2 ? replicas.size() : frame.readUnsignedShort();
            if (group >= replicas.size()) {
                throw new TransportException("a message to a group beyond " + (replicas.size() - 1));
            }
            Message message = MessageCodec.read(from, options.memberId(), frame, versions);
            if (message instanceof AppendResponse response) {
                heartbeatAnswered(response, nowNanos);
            }
            events.handle(() -> replicas.get(group).receive(message, nowNanos));
        }
        wake();
    }

    private void heartbeatAnswered(AppendResponse response, long nowNanos) {
        Heartbeat heartbeat = heartbeats.get(response.from());
        Histogram roundTrips = network.meters().roundTrips().get(response.from());
        if (heartbeat != null && roundTrips != null && heartbeat.previousIndex() == response.requestedIndex()) {
            heartbeats.remove(response.from());
            roundTrips.observeNanos(nowNanos - heartbeat.sentNanos());
        }
    }

    // A turn.

    private void turn() {
        woken.set(false);
        SegmentLog opened = log;
        if (opened != null) {
            events.handle(() -> turn(opened));
        }
    }

    /** What one group's core wants in a step of the turn. */
    record Step(RaftReplica replica, Ready ready) {}

    private void turn(SegmentLog opened) {
        long nowNanos = loop.nanoTime();
        replicas.forEach(replica -> replica.begin(nowNanos));
        for (List<Step> steps = nextSteps(replicas); !steps.isEmpty(); steps = nextSteps(replicasOf(steps))) {
            for (Step step : steps) {
                add(step.replica(), step.ready().messages());
            }
            flush();
            writes.add(opened, steps);
            steps.forEach(step -> step.replica().proceed(step.ready()));
        }
        scheduleNext(nowNanos);
        if (drained != null && replicas.stream().noneMatch(RaftReplica::expectsOutcomes)) {
            drained.complete(null);
        }
    }

    /** All that these steps, and those before, have to write is on the disk. */
    private void written(List<Step> steps) {
        for (Step step : steps) {
            add(step.replica(), step.ready().durableMessages());
        }
        flush();
        steps.forEach(step -> step.replica().persisted(step.ready()));
    }

    private static List<Step> nextSteps(List<RaftReplica> active) {
        List<Step> steps = new ArrayList<>();
        for (RaftReplica replica : active) {
            replica.next().ifPresent(ready -> steps.add(new Step(replica, ready)));
        }
        return steps;
    }

    private static List<RaftReplica> replicasOf(List<Step> steps) {
        List<RaftReplica> active = new ArrayList<>(steps.size());
        for (Step step : steps) {
            active.add(step.replica());
        }
        return active;
    }

    private void add(RaftReplica replica, List<Message> messages) {
        for (Message message : messages) {
            add(replica, message);
        }
    }

    private void add(RaftReplica replica, Message message) {
        long member = message.to();
        if (!network.isConnected(member)) {
            if (message instanceof AppendRequest) {
                network.meters().heartbeatFailed();
            }
            return;
        }
        if (message instanceof AppendRequest request && request.entries().isEmpty()) {
            heartbeats.put(member, new Heartbeat(request.previous().index(), loop.nanoTime()));
        }
        ByteBuf frame = frames.computeIfAbsent(member, first -> network.frame());
        MessageCodec.write(replica.group(), message, frame);
        if (frame.readableBytes() >= FRAME_BYTES) {
            frames.remove(member);
            network.send(member, frame);
        }
    }

    private void flush() {
        if (!frames.isEmpty()) {
            frames.forEach(network::send);
            frames.clear();
        }
    }

    /** Sets the timer for what is due next, unless it fires earlier anyway. */
    private void scheduleNext(long nowNanos) {
        long dueNanos = nowNanos + TimeUnit.SECONDS.toNanos(1);
        for (RaftReplica replica : replicas) {
            dueNanos = earlier(dueNanos, replica.dueNanos());
            if (replica.hasWaiting()) {
                dueNanos = earlier(dueNanos, nowNanos + EXPIRY_NANOS);
            }
        }
        Future<?> present = timer;
        if (present == null || present.isDone() || timerNanos - dueNanos > 0) {
            if (present != null) {
                present.cancel(false);
            }
            timerNanos = dueNanos;
            timer = loop.schedule(this::wake, Math.max(0, dueNanos - loop.nanoTime()));
        }
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void keepHouse() {
        events.handle(() -> {
            replicas.forEach(this::trim);
            placement.tick(loop.nanoTime());
            membership.tick();
        });
        loop.schedule(this::keepHouse, HOUSEKEEPING_NANOS);
    }

    /** Removes superseded history, some in each task, so that other tasks run in between. */
    private void trim(RaftReplica replica) {
        if (replica.trim()) {
            loop.execute(() -> events.handle(() -> trim(replica)));
        }
    }

    // The end.

    /** Transfers the groups that this node leads; completes when other nodes lead them, or cannot. */
    public CompletableFuture<Void> handOver() {
        return placement.handOver();
    }

    /** Completes when no proposal waits for a leader's decision, also none that other nodes have forwarded. */
    public CompletableFuture<Void> drain() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute(() -> drained = done);
        return done;
    }

    /** Fails pending requests, and all later ones; the log is not used after that. */
    public CompletableFuture<Void> stop() {
        try {
            // Not an event: a node that has failed must stop, too.
            return CompletableFuture.runAsync(
                    () -> {
                        replicas.forEach(RaftReplica::stop);
                        log = null;
                        writes.stop();
                    },
                    loop::execute);
        } catch (RejectedExecutionException stopping) {
            return CompletableFuture.failedFuture(ReplicationException.stopping());
        }
    }

    // What the replicas use.

    public List<RaftReplica> replicas() {
        return replicas;
    }

    /** The members of the cluster, and their changes. */
    public MembershipService members() {
        return membership;
    }

    public Membership membership() {
        return membership;
    }

    public ReplicaOptions options() {
        return options;
    }

    public PeerVersions versions() {
        return versions;
    }

    public NodeLoop loop() {
        return loop;
    }

    public PeerNetwork network() {
        return network;
    }

    public Executor background() {
        return background;
    }

    public RandomGenerator random() {
        return random;
    }
}

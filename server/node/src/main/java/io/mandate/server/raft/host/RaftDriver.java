package io.mandate.server.raft.host;

import io.mandate.raft.Configuration;
import io.mandate.raft.Message;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.loop.Stalls;
import io.mandate.server.loop.Watched;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Repairs;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.group.GroupContext;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.membership.ChangeCoordinator;
import io.mandate.server.raft.membership.GroupReconciler;
import io.mandate.server.raft.membership.LivenessProbe;
import io.mandate.server.raft.membership.PeerDirectory;
import io.mandate.server.raft.placement.LeaderPlacement;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives all Raft groups of a node on its event loop: delivers their messages, writes the log, and has them apply
 * committed entries. It gets time, network, disk and threads from its {@link RaftHost}, or from a simulation.
 *
 * <p>An iteration follows each round of reading from connections, and handles everything that has arrived, for all
 * groups: it sends a frame to each member, and fsyncs the log once. What arrives meanwhile is the next iteration's, so
 * batches are as large as the load makes them.
 *
 * <p>{@link #connected}, {@link #died} and {@link #receive} are called on the loop. The other public methods are
 * thread-safe.
 */
public final class RaftDriver {
    private static final Logger LOG = LoggerFactory.getLogger(RaftDriver.class);

    /** The interval of checks for overdue requests, while there are requests. */
    private static final long EXPIRY_NANOS = 50_000_000;

    /**
     * The interval of housekeeping: freeing compacted history, balancing the leaders, and reconciling the groups'
     * members.
     */
    private static final long HOUSEKEEPING_NANOS = 1_000_000_000;

    private final long self;
    private final NodeLoop loop;
    private final RandomGenerator random;
    private final LoopTasks tasks;
    private final List<RaftGroup> groups;
    private final List<RaftReplica> replicas;
    private final PeerDirectory directory;
    private final LivenessProbe probe;
    private final GroupReconciler reconciler;
    private final ChangeCoordinator changes;
    private final LeaderPlacement placement;
    private final Scrub scrub;
    private final TransportMeters meters;

    /**
     * The gap between two iterations above which heartbeats count as late: two heartbeat intervals, as in etcd. A
     * leader normally runs an iteration in every interval.
     */
    private final long lateNanos;

    // Only the loop uses what follows.

    private final PeerFrames frames;
    private final LogWrites writes;
    private final StallDetector detector;
    private final InitialClusterWait firstElection;

    /** Null before the start and after the end. */
    private @Nullable SegmentLog log;

    private @Nullable Future<?> timer;
    private long timerNanos;
    private long iterationNanos;

    /** Null until {@link #drain} is called. */
    private @Nullable CompletableFuture<Void> drained;

    /** Creates the components, in the order of their dependencies. */
    private RaftDriver(
            ReplicaOptions options,
            NodeLoop loop,
            PeerNetwork network,
            Executor background,
            Executor logWriter,
            RandomGenerator random,
            MemoryBudget memory) {
        this.self = options.memberId();
        this.loop = loop;
        this.random = random;
        this.tasks = new LoopTasks(loop, LOG);
        List<RaftGroup> created = new ArrayList<>();
        for (int group = 0; group < options.settings().groups(); group++) {
            created.add(new RaftGroup(new GroupContext(group, options, network, tasks, background, memory)));
        }
        this.groups = List.copyOf(created);
        this.replicas = groups.stream().map(RaftGroup::replica).toList();
        this.directory = new PeerDirectory(options, network, tasks, groups);
        this.probe = new LivenessProbe(self, network, replicas.get(0));
        this.reconciler = new GroupReconciler(options, network, tasks, groups, directory);
        this.changes = new ChangeCoordinator(options, network, tasks, groups, probe, reconciler);
        this.placement = new LeaderPlacement(self, network, tasks, groups, probe);
        this.scrub = new Scrub(tasks, background, groups);
        this.meters = network.meters();
        this.lateNanos = TimeUnit.MILLISECONDS.toNanos(2 * options.settings().heartbeatMillis());
        PeerFrames outgoing = new PeerFrames(network);
        this.frames = outgoing;
        long sampleNanosMax =
                TimeUnit.MILLISECONDS.toNanos(2 * options.settings().electionTimeoutMillis());
        this.writes = new LogWrites(tasks, logWriter, sampleNanosMax, steps -> written(outgoing, steps), this::resume);
        this.detector = new StallDetector(options, network, tasks, groups, writes);
        this.firstElection = new InitialClusterWait(options, tasks, groups);
    }

    /**
     * Creates a driver with its groups; {@link #start} restores them.
     *
     * @param background reads and writes snapshots and old entries, one task at a time
     * @param logWriter writes the log if its disk is slow, one task at a time
     * @param random randomizes the election timeouts
     */
    public static RaftDriver create(
            ReplicaOptions options,
            NodeLoop loop,
            PeerNetwork network,
            Executor background,
            Executor logWriter,
            RandomGenerator random,
            MemoryBudget memory) {
        RaftDriver driver = new RaftDriver(options, loop, network, background, logWriter, random, memory);
        driver.tasks.attach(driver::iterate, driver::stopGroups);
        driver.groups.forEach(RaftGroup::handleCalls);
        return driver;
    }

    /** The node's replicas, indexed by the groups' numbers. */
    public List<RaftReplica> replicas() {
        return replicas;
    }

    /** The members of the cluster, and their changes. */
    public MembershipService members() {
        return changes;
    }

    /**
     * Returns the latest members in the log of group 0, committed or not, or {@link Members#NONE} if the node has
     * failed. Blocks until the loop has answered.
     */
    Members latestMembers() {
        return tasks.submit(() -> Members.of(groups.get(0).core().configuration()))
                .exceptionally(failed -> Members.NONE)
                .join();
    }

    /** The nodes that may connect. */
    public PeerDirectory peers() {
        return directory;
    }

    Scrub scrub() {
        return scrub;
    }

    RaftGroup group(int number) {
        return groups.get(number);
    }

    /**
     * Has the {@link StallDetector} watch a thread, so that the node leaves leadership to others if it hangs. The log's
     * writer is always watched.
     */
    void watch(String thread, StallDetector.Duty duty, Watched watched) {
        tasks.execute(() -> detector.watch(thread, duty, watched));
    }

    Stalls stalls() {
        return tasks.stalls();
    }

    /** Completes with the reason if a group, or the log, fails; the node is then unusable. */
    public CompletableFuture<String> failure() {
        return tasks.failure();
    }

    /** Makes the node fail with a reason, because it must not take part in the cluster any more. */
    void fail(String reason) {
        tasks.execute(() -> {
            throw new IdentityException(reason);
        });
    }

    /** Completes with the reason when another node reports that this node has been removed from all groups. */
    CompletableFuture<String> removal() {
        return changes.removal();
    }

    /**
     * Tells the groups, before they {@link #start}, whose disks the operator has given up. The caller keeps those
     * members from connecting.
     *
     * @param clock the wall clock, from which a new leader derives the revision that it raises the keyspace to
     */
    public void giveUp(Set<Long> members, InstantSource clock) {
        groups.forEach(group -> group.giveUp(members, clock));
    }

    /** As {@link #start(SegmentLog, Configuration, Duration)}, without waiting for initial members. */
    public void start(SegmentLog opened, Configuration initial) {
        start(opened, initial, Duration.ZERO);
    }

    /**
     * Restores all groups from the disk, and begins to run iterations. From then on, the caller must report network
     * events through {@link #connected}, {@link #died} and {@link #receive}.
     *
     * @param initial the members with which the groups began, or none if this member must be added to them
     * @param initialClusterWait how long a new cluster waits for initial members that do not run
     * @throws IdentityException if a newer release has written the log
     * @throws DamagedLogException if a snapshot before the log is missing or damaged
     */
    public void start(SegmentLog opened, Configuration initial, Duration initialClusterWait) {
        groups.forEach(group -> group.start(opened, initial, random));
        detector.handleCalls();
        changes.handleCalls();
        reconciler.handleCalls();
        scrub.start(opened);
        tasks.execute(() -> {
            if (!initial.voters().isEmpty()) {
                firstElection.begin(initialClusterWait);
            }
            log = opened;
            reconciler.tick();
        });
        loop.schedule(this::keepHouse, HOUSEKEEPING_NANOS);
    }

    /** Runs a task on the loop, and then an iteration. After {@link #stop} it has no effect. */
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    // What happens in the network.

    /** There is a new connection to a member. */
    public void connected(long member) {
        firstElection.connected(member);
        groups.forEach(group -> group.connected(member, loop.nanoTime()));
    }

    /** A member's process has died. */
    public void died(long member) {
        groups.forEach(group -> group.died(member, loop.nanoTime()));
    }

    /** Another member has sent a frame of messages. */
    public void receive(long from, ByteBuf frame) {
        long nowNanos = loop.nanoTime();
        while (frame.isReadable()) {
            int group = frame.readableBytes() < 2 ? groups.size() : frame.readUnsignedShort();
            if (group >= groups.size()) {
                throw new TransportException("a message names no group from 0 to " + (groups.size() - 1));
            }
            Message message = MessageCodec.read(from, self, frame);
            if (message instanceof Message.RollbackCheck rollbackCheck) {
                tasks.handle(() -> recoverIfRefuted(groups.get(group), rollbackCheck, nowNanos));
            }
            if (!detector.isCongested() || replicas.get(group).leads()) {
                tasks.handle(() -> groups.get(group).receive(message, nowNanos));
            }
        }
        tasks.wake();
    }

    /**
     * Begins recovery in all groups if a rollback check in one group proves that the disk was rolled back, because all
     * groups share the disk.
     */
    private void recoverIfRefuted(RaftGroup onRollbackCheck, Message.RollbackCheck rollbackCheck, long nowNanos) {
        if (onRollbackCheck.core().isRefutedBy(rollbackCheck)) {
            tasks.repairs().add(Repairs.Kind.OLDER_DISK);
            groups.forEach(group -> group.core().beginRecovery(nowNanos));
        }
    }

    Repairs repairs() {
        return tasks.repairs();
    }

    // An iteration.

    private void iterate() {
        SegmentLog opened = log;
        if (opened != null) {
            tasks.handle(() -> iterate(opened));
        }
    }

    private void iterate(SegmentLog opened) {
        long nowNanos = loop.nanoTime();
        if (nowNanos - iterationNanos > lateNanos) {
            replicas.stream().filter(RaftReplica::leads).forEach(replica -> meters.heartbeatsLate());
        }
        iterationNanos = nowNanos;
        detector.tick(nowNanos);
        groups.forEach(group -> group.begin(nowNanos));
        takeSteps(opened, nowNanos);
    }

    /** Continues the groups' work as soon as a write has ended, without waiting for the next iteration. */
    private void resume() {
        SegmentLog opened = log;
        if (opened != null) {
            takeSteps(opened, loop.nanoTime());
        }
    }

    private void takeSteps(SegmentLog opened, long nowNanos) {
        for (List<Step> steps = nextSteps(groups); !steps.isEmpty(); steps = nextSteps(groupsOf(steps))) {
            for (Step step : steps) {
                frames.add(step.group().number(), step.ready().messages());
            }
            frames.flush();
            steps.forEach(step -> step.group().addTo(writes.batch(), step.ready()));
            writes.write(opened, steps);
            steps.forEach(step -> step.group().proceed(step.ready()));
        }
        // Writes of a full store wait for this.
        for (RaftGroup group : groups) {
            if (group.hasJustCompacted()) {
                loop.execute(() -> tasks.handle(() -> trim(group)));
            }
        }
        scheduleNext(nowNanos);
        if (drained != null && groups.stream().noneMatch(RaftGroup::expectsOutcomes)) {
            drained.complete(null);
        }
    }

    /**
     * Sends the messages that have waited for the disk, and tells the groups that these steps and all earlier ones are
     * durable.
     */
    private static void written(PeerFrames frames, List<Step> steps) {
        for (Step step : steps) {
            frames.add(step.group().number(), step.ready().durableMessages());
        }
        frames.flush();
        steps.forEach(step -> step.group().persisted(step.ready()));
    }

    private static List<Step> nextSteps(List<RaftGroup> active) {
        List<Step> steps = new ArrayList<>();
        for (RaftGroup group : active) {
            group.next().ifPresent(ready -> steps.add(new Step(group, ready)));
        }
        return steps;
    }

    private static List<RaftGroup> groupsOf(List<Step> steps) {
        List<RaftGroup> active = new ArrayList<>(steps.size());
        for (Step step : steps) {
            active.add(step.group());
        }
        return active;
    }

    /** Sets the timer for what is due next, unless it fires earlier anyway. */
    private void scheduleNext(long nowNanos) {
        long dueNanos = detector.dueNanos(nowNanos + TimeUnit.SECONDS.toNanos(1));
        for (RaftGroup group : groups) {
            dueNanos = earlier(dueNanos, group.dueNanos());
            if (group.hasWaiting()) {
                dueNanos = earlier(dueNanos, nowNanos + EXPIRY_NANOS);
            }
        }
        Future<?> present = timer;
        if (present == null || present.isDone() || timerNanos - dueNanos > 0) {
            if (present != null) {
                present.cancel(false);
            }
            timerNanos = dueNanos;
            timer = loop.schedule(tasks::wake, Math.max(0, dueNanos - loop.nanoTime()));
        }
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void keepHouse() {
        tasks.handle(() -> {
            groups.forEach(this::trim);
            placement.tick(loop.nanoTime());
            reconciler.tick();
        });
        loop.schedule(this::keepHouse, HOUSEKEEPING_NANOS);
    }

    /** Removes superseded history, some in each task, so that other tasks run in between. */
    private void trim(RaftGroup group) {
        if (group.trim()) {
            loop.execute(() -> tasks.handle(() -> trim(group)));
        }
    }

    // Stopping.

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
            // This bypasses LoopEvents, which runs nothing after a failure: a failed node must stop too.
            return CompletableFuture.runAsync(
                    () -> {
                        stopGroups();
                        log = null;
                        writes.stop();
                    },
                    loop::execute);
        } catch (RejectedExecutionException stopping) {
            return CompletableFuture.failedFuture(ReplicationException.stopping());
        }
    }

    private void stopGroups() {
        scrub.stop();
        groups.forEach(RaftGroup::stop);
    }
}

package io.mandate.server.raft.group;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.ForgottenCommitError;
import io.mandate.raft.Message;
import io.mandate.raft.RaftCore;
import io.mandate.raft.RaftOptions;
import io.mandate.raft.Ready;
import io.mandate.raft.Snapshot;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.loop.Watched;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.identity.NewerDisk;
import io.mandate.server.raft.leader.KnownLeader;
import io.mandate.server.raft.leader.LeaderCalls;
import io.mandate.server.raft.leader.NoLeaderWarning;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.proposal.LeaderOutcomes;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import io.mandate.server.raft.snapshot.GroupSnapshots;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * One Raft group on this node. It creates the group's components, and calls them in each iteration of the event loop.
 * The driver calls {@link #begin}, and then, as long as {@link #next} returns work:
 *
 * <ol>
 *   <li>{@link #addTo}, for what must be written;
 *   <li>{@link #persisted}, when that is on the disk, which is after the iteration;
 *   <li>{@link #proceed}, for what need not wait for the disk.
 * </ol>
 *
 * <p>A write enters by the {@link RaftReplica}, goes through the {@link Proposer} into the core and through the
 * {@link GroupLog} to the disk, and is answered by the {@link Applier}.
 *
 * <p>Runs on the node's loop, except for {@link #handleCalls} and {@link #start}, which are called before the loop runs
 * the group. Any thread may ask for the group's number and its components; each component says on which thread it runs.
 */
public final class RaftGroup {
    private final GroupContext context;
    private final KeyspaceMachine machine;
    private final GroupCore core;
    private final KnownLeader leader;
    private final LeaderCalls leaderCalls;
    private final NoLeaderWarning noLeaderWarning;
    private final LeaderAnnouncer announcer;
    private final LeaderTransfer transfer;
    private final ProposalQueue queue;
    private final Proposer proposer;
    private final ReadBarriers reads;
    private final ConfigurationQueue configurations;
    private final GroupSnapshots snapshots;
    private final GroupLog log;
    private final Applier applier;
    private final RaftReplica replica;

    /** Raises the revision after members were given up. Only {@link #giveUp} replaces it, before the group starts. */
    private RevisionLeap leap;

    /** Creates the parts of a group; {@link #start} restores them. */
    public RaftGroup(GroupContext context) {
        int number = context.group();
        RaftSettings settings = context.settings();
        LoopTasks loop = context.loop();
        this.context = context;
        this.machine = new KeyspaceMachine(KeyspaceLimits.DEFAULT, context.memory(), settings.groups());
        this.core = new GroupCore(context);
        this.leader = new KnownLeader(context.self());
        this.leaderCalls = new LeaderCalls(context.network(), number, leader, settings);
        this.noLeaderWarning = new NoLeaderWarning(number, leader, core::electorate, settings.electionTimeoutMillis());
        this.announcer = new LeaderAnnouncer(context, leader, machine);
        this.transfer = new LeaderTransfer(context, core, leader);
        this.queue = new ProposalQueue(settings, context.memory(), loop::nanoTime);
        this.leap = new RevisionLeap(Set.of(), InstantSource.system(), queue);
        this.reads = new ReadBarriers(settings.requestTimeoutMillis(), loop::nanoTime);
        this.configurations = new ConfigurationQueue(loop::wake);
        this.snapshots = new GroupSnapshots(
                number, context.options(), context.network(), loop, context.background(), context.memory());
        this.log = new GroupLog(context, snapshots);
        this.applier = new Applier(context, machine, log, snapshots, queue, announcer);
        this.proposer = new Proposer(context, queue, applier, leader, leaderCalls);
        this.replica =
                new RaftReplica(context, machine, leader, leaderCalls, transfer, queue, reads, applier, log, snapshots);
    }

    /** The group's number, from 0. */
    public int number() {
        return context.group();
    }

    public RaftReplica replica() {
        return replica;
    }

    public GroupCore core() {
        return core;
    }

    public LeaderCalls leaderCalls() {
        return leaderCalls;
    }

    public LeaderTransfer transfer() {
        return transfer;
    }

    public ConfigurationQueue configurations() {
        return configurations;
    }

    public GroupSnapshots snapshots() {
        return snapshots;
    }

    /** Exposes the progress of applying committed entries, so that a stall can be detected. */
    public Watched applying() {
        return applier::task;
    }

    /** See {@link RaftCore#giveUp} and {@link RevisionLeap}. Is called before the group starts. */
    public void giveUp(Set<Long> members, InstantSource clock) {
        core.giveUp(members);
        leap = new RevisionLeap(members, clock, queue);
    }

    /** Registers the handlers of the calls that other nodes make to this group. */
    public void handleCalls() {
        snapshots.handleCalls();
        context.network().handle(number(), PeerMessages.FORWARDED_REQUESTS, proposer::proposeForwarded);
    }

    /**
     * Restores the group from the disk.
     *
     * @param initial the members with which the group began, or none if this member must be added to it
     * @param random randomizes the election timeouts
     * @throws IdentityException if a newer release has written the log
     * @throws DamagedLogException if the snapshot before the log is missing or damaged
     */
    public void start(SegmentLog opened, Configuration initial, RandomGenerator random) {
        try {
            RaftCore restored = restore(opened, initial, random);
            restored.recallAcknowledgedByAll(log.acknowledgedByAll());
            restored.recallKeptIndex(log.committedIndex());
            leader.update(restored.term(), NO_LEADER);
            core.start(restored);
        } catch (UnreadableBatchException newer) {
            throw new IdentityException(
                    "the log in " + context.options().dataDirectory() + " cannot be read: " + newer.getMessage());
        }
        snapshots.deliverTo(message -> receive(message, context.loop().nanoTime()));
    }

    private RaftCore restore(SegmentLog opened, Configuration initial, RandomGenerator random) {
        Snapshot snapshot = snapshots.restore(opened, machine::install).orElse(Snapshot.initial(initial));
        Iterable<Entry> entries = log.open(opened, snapshot.last());
        applier.restore(snapshot);
        RaftOptions options = RaftOptions.of(
                TimeUnit.MILLISECONDS.toNanos(context.settings().electionTimeoutMillis()),
                TimeUnit.MILLISECONDS.toNanos(context.settings().heartbeatMillis()),
                number());
        long entryBytes = context.memory().bytes(Share.LOG) / context.settings().groups();
        return new RaftCore(
                options.within(entryBytes, context.memory().peerBytesMax()),
                context.self(),
                log.hardState(),
                snapshot,
                entries,
                random,
                context.loop().nanoTime());
    }

    /** A message of another member has arrived. */
    public void receive(Message message, long nowNanos) {
        RaftCore raft = core.get();
        raft.advanceTo(nowNanos);
        try {
            raft.receive(message);
        } catch (ForgottenCommitError forgotten) {
            throw NewerDisk.mark(
                    context.options().dataDirectory(), "in group " + number() + ", " + forgotten.getMessage());
        }
        if (message instanceof Message.RecoveryRequest request) {
            core.recoveryRequested(request);
        }
        if (message.from() == raft.leader()) {
            leaderCalls.heard(message.from(), nowNanos);
        }
    }

    /** There is a new connection to a member. */
    public void connected(long member, long nowNanos) {
        core.get().advanceTo(nowNanos);
        core.get().connected(member);
    }

    /** A member's process has died. */
    public void died(long member, long nowNanos) {
        core.get().advanceTo(nowNanos);
        core.get().died(member);
    }

    /**
     * Begins an iteration: fails overdue requests, applies pending entries, and passes the queued reads, writes and
     * configuration changes to the core.
     */
    public void begin(long nowNanos) {
        RaftCore raft = core.get();
        raft.advanceTo(nowNanos);
        queue.expire(nowNanos);
        reads.expire(nowNanos);
        warnIfLeaderless(nowNanos);
        announcer.follow(raft);
        for (LeaderOutcomes answer : queue.answered()) {
            raft.learnCommitted(answer.applied());
        }
        apply(raft); // what did not fit into the last iteration, or has waited for a snapshot
        applier.revokePins(nowNanos);
        applier.healFiles(raft);
        leaderCalls.expire(nowNanos);
        raft.wantCommits(machine.isAwaited() || queue.hasAppended());
        reads.begin(raft, leader.isSelf());
        if (!leader.isSelf()
                || leap.advance(raft, machine.keyspace(), applier.applied().term())) {
            proposer.propose(raft);
            configurations.advance(raft, leader.isSelf(), nowNanos);
        }
    }

    /** Warns if the group has had no leader for too long, unless it is still waiting for the initial members. */
    public void warnIfLeaderless(long nowNanos) {
        if (!core.awaitsInitialMembers()) {
            noLeaderWarning.tick(nowNanos);
        }
    }

    /** Returns the core's next work, or empty if there is no more in this iteration. */
    public Optional<Ready> next() {
        Optional<Ready> ready = core.get().ready();
        if (ready.isEmpty()) {
            snapshots.forgetReceived();
        }
        return ready;
    }

    /** Adds what must be written before {@link #persisted}. */
    public void addTo(LogBatch batch, Ready ready) {
        log.addTo(batch, ready, core.get());
    }

    /** What {@link #addTo} has added is on the disk. */
    public void persisted(Ready ready) {
        RaftCore raft = core.get();
        if (ready.needsDisk()) {
            raft.advanceTo(context.loop().nanoTime());
            raft.persisted(ready.number());
        }
        ready.restored().ifPresent(applier::install);
        apply(raft);
    }

    /** Does the rest of what {@code ready} says, which need not wait for the disk. */
    public void proceed(Ready ready) {
        RaftCore raft = core.get();
        if (ready.hardState().isPresent()) {
            core.changed(ready.hardState().get());
        }
        applier.committed(ready.committedIndex());
        announcer.follow(raft);
        ready.reads().ifPresent(reads::answered);
        apply(raft);
        ready.logReads().forEach(read -> log.readFor(raft, read, applier::appliedIndex));
        ready.snapshotRequests().forEach(request -> snapshots.send(raft, request));
    }

    /** Applies what it can, and serves the reads and forwarded writes that have waited for it. */
    private void apply(RaftCore raft) {
        applier.apply(raft);
        boolean loading = snapshots.isLoading();
        core.refrainWhileLoading(loading);
        if (!loading) {
            reads.applied(applier.appliedIndex());
            queue.completeAnswered(applier.appliedIndex());
        }
    }

    /** Returns the time at which the group needs its next iteration, if nothing else happens first. */
    public long dueNanos() {
        return core.get().dueNanos();
    }

    /** Whether something waits that can time out. */
    public boolean hasWaiting() {
        return queue.pending() > 0 || !reads.isEmpty() || !configurations.isEmpty() || applier.isBehind();
    }

    /** Whether proposals wait, and there is a leader to decide them. */
    public boolean expectsOutcomes() {
        return queue.pending() > 0 && leader.leader() != NO_LEADER;
    }

    /** Whether a compaction was applied since the last call. */
    public boolean hasJustCompacted() {
        return machine.hasJustCompacted();
    }

    /** Removes superseded history; returns whether there is more. */
    public boolean trim() {
        return machine.trim();
    }

    /** Fails the pending proposals. */
    public void failProposals(ReplicationException failure) {
        queue.failAll(failure);
    }

    /** Fails the pending reads. */
    public void failReads(ReplicationException failure) {
        reads.failAll(failure);
    }

    /** Fails pending requests, and all later ones. */
    public void stop() {
        leader.stop();
        queue.stop();
        applier.stop();
        reads.stop();
        snapshots.stop();
    }
}

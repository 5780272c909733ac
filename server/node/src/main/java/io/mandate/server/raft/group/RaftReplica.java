package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.Admission;
import io.mandate.raft.Ballot;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.raft.RaftCore;
import io.mandate.raft.RaftOptions;
import io.mandate.raft.Ready;
import io.mandate.raft.Snapshot;
import io.mandate.raft.TermStart;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.meter.Histogram;
import io.mandate.server.raft.ApplyMeters;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.Replica.LeaderCall;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.codec.LogEntries;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.host.RaftDriver;
import io.mandate.server.raft.placement.LeaderPlacement;
import io.mandate.server.raft.proposal.OutcomesCodec;
import io.mandate.server.raft.proposal.Proposal;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import io.mandate.server.raft.snapshot.GroupSnapshots;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica of one group: drives the group's {@link RaftCore} and applies what is committed to the keyspace; its
 * {@code RaftDriver} has what all groups of a node share. The public methods are thread-safe; everything else runs on
 * the node's loop.
 *
 * <p>In each turn of the loop, the driver calls {@link #begin}, then {@link #next} and {@link #proceed} until nothing
 * is left to do.
 */
public final class RaftReplica implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

    /** The commands applied in one turn: a few milliseconds, so that heartbeats are answered in between. */
    private static final int COMMANDS_PER_TURN = 4_096;

    /** Entries read at once for a member that is far behind. */
    private static final int READ_ENTRIES_MAX = 1_000;

    private final RaftDriver driver;
    private final NodeLoop loop;
    private final int group;
    private final ReplicaOptions options;
    private final RaftSettings settings;
    private final PeerNetwork network;
    private final long self;
    private final KeyspaceMachine machine = new KeyspaceMachine(KeyspaceLimits.DEFAULT);
    private final KnownLeader leader;
    private final LeaderCalls leaderCalls;
    private final NoLeaderWarning noLeaderWarning;
    private final ProposalQueue queue;
    private final ReadBarriers reads;
    private final GroupSnapshots snapshots;
    private final ConfigurationQueue configurations = new ConfigurationQueue();

    /** Null until the group starts. */
    private volatile @Nullable Running running;

    private volatile Configuration appliedConfiguration = Configuration.EMPTY;

    private volatile long appliedIndex;
    private volatile long committedIndex;
    private volatile boolean caughtUp;
    private long appliedTerm;
    private long writtenIndex;

    /** The term in which the listeners know this node as the leader; 0 for none. */
    private long announcedTerm;

    /** Applied, and answered when the listeners have been told. */
    private final List<Completion> completions = new ArrayList<>();

    private record Completion(List<Proposal> proposals, List<Outcome> outcomes) {}

    /** What exists only while the group runs. */
    private record Running(RaftCore core, SegmentLog log) {}

    /** Creates the replica of a group; the driver starts it. */
    public RaftReplica(RaftDriver driver, int group) {
        this.driver = driver;
        this.loop = driver.loop();
        this.group = group;
        this.options = driver.options();
        this.settings = options.settings();
        this.network = driver.network();
        this.self = options.memberId();
        this.leader = new KnownLeader(self);
        this.leaderCalls = new LeaderCalls(network, group, leader, settings);
        this.noLeaderWarning = new NoLeaderWarning(
                group,
                leader,
                () -> configuration().voters().size(),
                this::connectedVoters,
                settings.electionTimeoutMillis());
        this.queue = new ProposalQueue(settings, loop::nanoTime);
        this.reads = new ReadBarriers(settings.requestTimeoutMillis(), loop::nanoTime);
        this.snapshots = new GroupSnapshots(driver, this);
        network.handle(group, PeerMessages.FORWARDED_REQUESTS, this::proposeForwarded);
    }

    /** The group's number, from 0. */
    public int group() {
        return group;
    }

    @Override
    public void handleCalls(LeaderCall kind, LeaderCallHandler handler) {
        network.handle(group, kind.code(), handler::handle);
    }

    @Override
    public void addListener(StateMachineListener listener) {
        machine.addListener(listener);
    }

    public long leaderChanges() {
        return leader.changes();
    }

    public ApplyMeters applyMeters() {
        return machine.meters();
    }

    /** Whether a snapshot, the leader's or the one on disk, is being loaded. */
    public boolean isLoadingSnapshot() {
        return snapshots.isLoading();
    }

    /** The linearizable reads for which no majority responded within half a second. */
    public long slowReadRounds() {
        return reads.slow();
    }

    /** The linearizable reads that failed because no majority responded. */
    public long failedReads() {
        return reads.failed();
    }

    /** From the proposal of the oldest request of each batch to its outcome, in seconds. */
    public Histogram proposalDurations() {
        return queue.durations();
    }

    public long failedProposals() {
        return queue.failed();
    }

    // Start.

    /**
     * Restores the group from the disk. Called before the loop knows the group.
     *
     * @param initial the members with which the group began, or none if this member must be added to it
     * @throws IdentityException if a newer release has written the log
     * @throws DamagedLogException if the snapshot before the log is missing or damaged
     */
    public void start(SegmentLog log, Configuration initial) {
        try {
            restore(log, initial);
        } catch (UnreadableBatchException newer) {
            throw new IdentityException(
                    "the log in " + options.dataDirectory() + " cannot be read: " + newer.getMessage());
        }
    }

    private void restore(SegmentLog log, Configuration initial) {
        Snapshot snapshot = snapshots.restore(machine::install).orElse(Snapshot.initial(initial));
        Position last = snapshot.last();
        if (!LogEntries.continues(log, group, last, driver.versions(), options.dataDirectory())) {
            log.write(new LogBatch().reset(group, last.index() + 1));
        }
        appliedConfiguration = snapshot.configuration();
        writtenIndex = log.lastIndex(group);
        applied(last);
        committedIndex = last.index();
        Ballot ballot = EntryCodec.readBallot(log.note(group));
        RaftOptions raftOptions = RaftOptions.of(
                settings.electionTimeoutMillis() * 1_000_000, settings.heartbeatMillis() * 1_000_000, group);
        RaftCore core = new RaftCore(
                raftOptions,
                self,
                ballot,
                snapshot,
                () -> new LogEntries(log, group, last.index() + 1, driver.versions()),
                driver.random(),
                loop.nanoTime());
        leader.update(core.term(), 0);
        running = new Running(core, log);
    }

    public boolean isStarted() {
        return running != null;
    }

    private Running running() {
        Running started = running;
        if (started == null) {
            throw new IllegalStateException("group " + group + " has not been started");
        }
        return started;
    }

    // A turn of the loop.

    /** A message of another member. */
    public void receive(Message message, long nowNanos) {
        RaftCore core = running().core();
        core.advanceTo(nowNanos);
        core.receive(message);
        if (message.from() == core.leader()) {
            leaderCalls.heard(message.from(), nowNanos);
        }
    }

    /** Takes up what was asked for since the last turn. */
    public void begin(long nowNanos) {
        RaftCore core = running().core();
        core.advanceTo(nowNanos);
        queue.expire(nowNanos);
        reads.expire(nowNanos);
        warnIfLeaderless(nowNanos);
        leaderMayHaveChanged(core);
        leaderCalls.expire(nowNanos);
        core.wantCommits(machine.isAwaited() || queue.hasAppended());
        propose(core);
        reads.begin(core, leader.isSelf());
        configurations.advance(core, leader.isSelf(), nowNanos);
    }

    public void warnIfLeaderless(long nowNanos) {
        noLeaderWarning.tick(nowNanos);
    }

    private void propose(RaftCore core) {
        int version = network.commonVersion();
        long elsewhere = leader.leaderElsewhere();
        if (leader.isSelf()) {
            for (var batch = queue.next(version); batch.isPresent(); batch = queue.next(version)) {
                if (core.propose(batch.get()) != Admission.ACCEPTED) {
                    queue.putBack(batch.get());
                    return;
                }
                queue.appended(core.last(), batch.get());
            }
        } else if (elsewhere != 0 && network.isConnected(elsewhere)) {
            for (var batch = queue.next(version); batch.isPresent(); batch = queue.next(version)) {
                forward(elsewhere, batch.get());
            }
        }
    }

    private void forward(long elsewhere, RequestBatch batch) {
        ByteBuffer encoded = batch.encoded();
        byte[] request = new byte[encoded.remaining()];
        encoded.get(request);
        leaderCalls
                .call(elsewhere, PeerMessages.FORWARDED_REQUESTS, request)
                .whenComplete((response, failure) -> driver.execute(() -> forwarded(batch, response, failure)));
    }

    private void forwarded(RequestBatch batch, byte @Nullable [] response, @Nullable Throwable failure) {
        boolean neverSent = failure instanceof TransportException sending && sending.isNeverSent();
        if (neverSent || (response != null && response.length > 0 && response[0] == OutcomesCodec.NOT_LEADER)) {
            queue.putBack(batch);
        } else if (response == null || response.length == 0) {
            String reason = failure == null ? "the leader's response is empty" : String.valueOf(failure.getMessage());
            ProposalQueue.fail(batch, new ReplicationException(Kind.LEADER_CHANGED, "forwarding failed: " + reason));
        } else {
            OutcomesCodec.read(ByteBuffer.wrap(response, 1, response.length - 1), batch.proposals());
        }
    }

    /** What the core wants to be done now; nothing when the turn is over. */
    public Optional<Ready> next() {
        Optional<Ready> ready = running().core().ready();
        if (ready.isEmpty()) {
            snapshots.forgetReceived();
        }
        return ready;
    }

    /** Adds what must be written before {@link #persisted}. */
    public void addTo(LogBatch batch, Ready ready) {
        ready.restored().ifPresent(snapshot -> {
            snapshots.install(snapshot);
            writtenIndex = snapshot.last().index();
            batch.reset(group, writtenIndex + 1);
        });
        ready.ballot().ifPresent(ballot -> batch.note(group, EntryCodec.writeBallot(ballot)));
        snapshots.shorten(batch);
        if (!ready.entries().isEmpty()) {
            long firstIndex = ready.entries().get(0).index();
            if (firstIndex <= writtenIndex) {
                batch.truncateSuffix(group, firstIndex - 1);
            }
            batch.append(
                    group,
                    firstIndex,
                    ready.entries().stream().map(EntryCodec::write).toList());
            writtenIndex = firstIndex + ready.entries().size() - 1;
        }
    }

    /** What {@link #addTo} has added is on the disk. */
    public void persisted(Ready ready) {
        RaftCore core = running().core();
        if (ready.needsDisk()) {
            core.persisted(ready.number());
        }
        ready.restored().ifPresent(this::install);
        apply(core);
    }

    private void install(Snapshot snapshot) {
        Keyspace content = snapshots.installed(snapshot);
        queue.restored(snapshot.last().index());
        machine.install(content);
        applied(snapshot.last());
        appliedConfiguration = snapshot.configuration();
        LOG.info("snapshot-installed group={} last={} revision={}", group, snapshot.last(), content.revision());
    }

    /** Does the rest of what {@code ready} says, which need not wait for the disk. */
    public void proceed(Ready ready) {
        RaftCore core = running().core();
        committedIndex = ready.committedIndex();
        leaderMayHaveChanged(core);
        ready.reads().ifPresent(reads::answered);
        apply(core);
        ready.logReads().forEach(read -> driver.background().execute(() -> readFor(core, read)));
        ready.snapshotRequests().forEach(request -> snapshots.send(core, request));
    }

    /** Reads the log in the background; a damaged entry ends the node, on the loop. */
    private void readFor(RaftCore core, Ready.LogRead read) {
        try {
            List<Entry> entries = readLog(read);
            driver.execute(() -> core.read(read, entries));
        } catch (RuntimeException failed) {
            driver.execute(() -> {
                throw failed;
            });
        }
    }

    private List<Entry> readLog(Ready.LogRead read) {
        List<Entry> entries = new ArrayList<>();
        SegmentLog log = running().log();
        int bytes = 0;
        for (long index = read.firstIndex(); bytes < read.bytesMax() && entries.size() < READ_ENTRIES_MAX; index++) {
            Optional<byte[]> entry = log.read(group, index);
            if (entry.isEmpty()) {
                break;
            }
            bytes += entry.get().length;
            entries.add(EntryCodec.read(index, entry.get(), driver.versions()));
        }
        return entries;
    }

    /** Applies what is committed and on this node's disk, and serves the reads that have waited for it. */
    private void apply(RaftCore core) {
        long last = Math.min(committedIndex, core.durableIndex());
        if (appliedIndex < last) {
            applyUpTo(last, core);
        }
        reads.applied(appliedIndex);
    }

    private void applyUpTo(long last, RaftCore core) {
        int commands = 0;
        long bytes = 0;
        while (appliedIndex < last && commands < COMMANDS_PER_TURN) {
            for (Entry entry : committed(core)) {
                Position position = new Position(entry.index(), entry.term());
                if (entry.content() instanceof RequestBatch batch) {
                    List<Outcome> outcomes =
                            machine.apply(entry.index(), entry.term(), batch.requests(driver.versions()));
                    commands += outcomes.size();
                    bytes += batch.bytes();
                    List<Proposal> own = queue.applied(position);
                    batch.completed();
                    if (!own.isEmpty()) {
                        completions.add(new Completion(own, outcomes));
                    }
                } else {
                    queue.applied(position);
                    if (entry.content() instanceof Configuration configuration) {
                        appliedConfiguration = configuration;
                    }
                    if (entry.content() instanceof TermStart && leader.isSelf() && entry.term() == core.term()) {
                        announce(entry.term());
                    }
                }
                applied(position);
            }
        }
        machine.publish();
        for (Completion completion : completions) {
            for (int i = 0; i < completion.proposals().size(); i++) {
                completion.proposals().get(i).complete(completion.outcomes().get(i));
            }
        }
        completions.clear();
        if (snapshots.isDueAfter(commands, bytes)) {
            Position applied = new Position(appliedIndex, appliedTerm);
            snapshots.save(core, new Snapshot(applied, core.configurationAt(appliedIndex)), machine.capture());
        }
        if (appliedIndex < last) {
            driver.wake();
        }
    }

    private List<Entry> committed(RaftCore core) {
        List<Entry> inMemory = core.committed(appliedIndex + 1);
        if (!inMemory.isEmpty()) {
            return inMemory;
        }
        long index = appliedIndex + 1;
        byte[] entry = running()
                .log()
                .read(group, index)
                .orElseThrow(() -> new AssertionError("group " + group + " lacks the committed entry " + index));
        return List.of(EntryCodec.read(index, entry, driver.versions()));
    }

    private void applied(Position position) {
        appliedTerm = position.term();
        appliedIndex = position.index();
    }

    // Leadership.

    private void leaderMayHaveChanged(RaftCore core) {
        if (announcedTerm != 0 && (core.leader() != self || core.term() != announcedTerm)) {
            LOG.info("not-leading group={} term={}", group, announcedTerm);
            announcedTerm = 0;
            machine.publish();
            machine.listeners().forEach(StateMachineListener::leadershipLost);
        }
        if (leader.update(core.term(), core.leader())) {
            LOG.info(
                    "leader group={} member={} term={}",
                    group,
                    core.leader() == 0 ? "none" : Long.toHexString(core.leader()),
                    core.term());
        }
    }

    /** This node leads, and has applied everything that was committed before. */
    private void announce(long term) {
        LOG.info("leading group={} term={}", group, term);
        announcedTerm = term;
        machine.publish();
        machine.listeners().forEach(listener -> listener.leadershipGained(term));
    }

    /** A member's process has died. */
    public void died(long member) {
        running().core().died(member);
    }

    public void connected(long member) {
        running().core().connected(member);
    }

    public long dueNanos() {
        return running().core().dueNanos();
    }

    /** Whether proposals wait, and there is a leader to decide them. */
    public boolean expectsOutcomes() {
        return queue.pending() > 0 && leader.leader() != 0;
    }

    public boolean hasWaiting() {
        return queue.pending() > 0 || !reads.isEmpty() || !configurations.isEmpty();
    }

    /**
     * The first connected voter of a list that has nearly all of the log, or else the one that has the most; none if no
     * other voter is connected. Thread-safe.
     */
    public CompletableFuture<OptionalLong> successor(List<Long> inOrder) {
        return driver.submit(() -> {
            RaftCore.Status status = running().core().status();
            List<Long> candidates = inOrder.stream()
                    .filter(member ->
                            member != self && status.configuration().isVoter(member) && network.isConnected(member))
                    .toList();
            return candidates.stream()
                    .filter(member -> lagOf(member) <= LeaderPlacement.LAG_ENTRIES_MAX)
                    .findFirst()
                    .or(() -> candidates.stream()
                            .max(Comparator.comparing(
                                    member -> status.matchIndexes().getOrDefault(member, 0L))))
                    .map(OptionalLong::of)
                    .orElse(OptionalLong.empty());
        });
    }

    /** How many entries a member lacks, as far as this leader knows. */
    public long lagOf(long member) {
        RaftCore.Status status = running().core().status();
        return status.last().index() - status.matchIndexes().getOrDefault(member, 0L);
    }

    // Members.

    /** The voters that are connected, including this member. */
    private int connectedVoters() {
        return (int) configuration().voters().stream()
                .filter(voter -> voter == self || network.isConnected(voter))
                .count();
    }

    /** The members of the cluster as of the last applied entry. Thread-safe. */
    public Members members() {
        return Members.of(appliedConfiguration);
    }

    /** The members of the group as of the last applied entry. Thread-safe. */
    public Configuration appliedConfiguration() {
        return appliedConfiguration;
    }

    /** The latest members of the group, committed or not. */
    public Configuration configuration() {
        return running().core().configuration();
    }

    /** Changes the members of the group, on its leader: see {@link ConfigurationQueue#add}. */
    public CompletableFuture<Configuration> changeConfiguration(
            UnaryOperator<Configuration> change, long deadlineNanos) {
        CompletableFuture<Configuration> changed = configurations.add(change, deadlineNanos);
        driver.wake();
        return changed;
    }

    public boolean isChangingConfiguration() {
        return !configurations.isEmpty();
    }

    /** Whether the latest configuration is in force for good. */
    public boolean isConfigurationCommitted() {
        return running().core().isConfigurationCommitted();
    }

    /** Whether a member has responded to this leader, and has all of the log but the latest entries. */
    public boolean isInSync(long member) {
        return network.isConnected(member) && partOf(member) > 0 && lagOf(member) <= LeaderPlacement.LAG_ENTRIES_MAX;
    }

    /** How much of this leader's log a member has, from 0 to 1. */
    public double partOf(long member) {
        RaftCore.Status status = running().core().status();
        return (double) status.matchIndexes().getOrDefault(member, 0L)
                / status.last().index();
    }

    /** Removes superseded history; returns whether there is more. */
    public boolean trim() {
        return machine.trim();
    }

    // What clients and other nodes ask for.

    @Override
    public CompletableFuture<Outcome> propose(Request request, int bytes) {
        return propose(request, bytes, Proposal.AWAITED);
    }

    @Override
    public CompletableFuture<Outcome> propose(Request request, int bytes, BooleanSupplier abandoned) {
        CompletableFuture<Outcome> outcome = queue.propose(request, bytes, abandoned);
        driver.wake();
        return outcome;
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        return join(false).thenAccept(term -> caughtUp = true);
    }

    @Override
    public boolean hasCaughtUp() {
        return caughtUp;
    }

    @Override
    public CompletableFuture<Long> proveLeadership() {
        return join(true);
    }

    private CompletableFuture<Long> join(boolean leadersOnly) {
        CompletableFuture<Long> done = reads.join(leadersOnly);
        driver.wake();
        return done;
    }

    @Override
    public CompletableFuture<byte[]> callLeader(LeaderCall kind, byte[] request) {
        long elsewhere = leader.leaderElsewhere();
        if (elsewhere == 0) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Kind.NO_LEADER, "no leader is known on another node"));
        }
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        leaderCalls.call(elsewhere, kind.code(), request).whenComplete((bytes, failed) -> {
            if (failed == null) {
                response.complete(bytes);
            } else {
                response.completeExceptionally(
                        new ReplicationException(Kind.LEADER_CHANGED, String.valueOf(failed.getMessage())));
            }
        });
        return response;
    }

    /** For calls that must fail soon if the leader is replaced. Thread-safe. */
    public LeaderCalls leaderCalls() {
        return leaderCalls;
    }

    /** Answers requests that another node forwards: with all outcomes at once, when the last one is complete. */
    private CompletableFuture<byte[]> proposeForwarded(byte[] request) {
        if (!leader.isSelf()) {
            return CompletableFuture.completedFuture(OutcomesCodec.notLeader());
        }
        List<Proposal> proposals = RequestBatch.decode(ByteBuffer.wrap(request), driver.versions(), queue::proposal);
        proposals.forEach(queue::add);
        driver.wake();
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        AtomicInteger open = new AtomicInteger(proposals.size());
        BiConsumer<Outcome, Throwable> completed = (outcome, failure) -> {
            if (open.decrementAndGet() == 0) {
                response.complete(OutcomesCodec.write(proposals));
            }
        };
        for (Proposal proposal : proposals) {
            proposal.outcome.whenComplete(completed);
        }
        return response;
    }

    @Override
    public Keyspace keyspace() {
        return machine.keyspace();
    }

    @Override
    public ReplicaStatus status() {
        long applied = appliedIndex;
        return new ReplicaStatus(
                options.clusterId(),
                self,
                leader.leader(),
                leader.term(),
                Math.max(committedIndex, applied),
                applied,
                queue.pending());
    }

    @Override
    public boolean hasFailed() {
        return driver.failure().isDone();
    }

    @Override
    public long term() {
        return leader.term();
    }

    @Override
    public CompletableFuture<KeyspaceSnapshot> snapshot() {
        return driver.submit(machine::capture);
    }

    public boolean leads() {
        return leader.isSelf();
    }

    @Override
    public CompletableFuture<Void> moveLeader(long memberId) {
        if (!leads()) {
            return CompletableFuture.failedFuture(ReplicationException.notLeader());
        }
        if (!members().contains(memberId)) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Kind.BAD_TRANSFEREE, "there is no member " + Long.toHexString(memberId)));
        }
        if (memberId == self) {
            return CompletableFuture.completedFuture(null);
        }
        return transferTo(memberId);
    }

    /** Transfers leadership to another member; completes when it is known to lead. */
    public CompletableFuture<Void> transferTo(long member) {
        return driver.submit(() -> running().core().transferLeadership(member))
                .thenCompose(begun -> begun
                        ? awaitLeader(member)
                        : CompletableFuture.failedFuture(new ReplicationException(
                                Kind.BAD_TRANSFEREE, "member " + Long.toHexString(member) + " cannot lead")));
    }

    private CompletableFuture<Void> awaitLeader(long member) {
        CompletableFuture<Void> leads = leader.await(known -> known == member);
        Future<?> timeout = loop.schedule(
                () -> leads.completeExceptionally(new ReplicationException(
                        Kind.TIMED_OUT, "member " + Long.toHexString(member) + " has not become the leader in time")),
                TimeUnit.MILLISECONDS.toNanos(settings.requestTimeoutMillis()));
        leads.whenComplete((led, failure) -> timeout.cancel(false));
        return leads;
    }

    /** Fails pending requests, and all later ones. */
    public void stop() {
        leader.stop();
        queue.stop();
        for (Completion interrupted : completions) {
            interrupted.proposals().forEach(proposal -> proposal.fail(ReplicationException.stopping()));
        }
        reads.stop();
    }
}

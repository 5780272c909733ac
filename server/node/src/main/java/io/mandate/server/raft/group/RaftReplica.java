package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.Configuration;
import io.mandate.server.loop.Stall;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Histogram;
import io.mandate.server.raft.ApplyMeters;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.identity.RestoredIds;
import io.mandate.server.raft.leader.KnownLeader;
import io.mandate.server.raft.leader.LeaderCalls;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.proposal.Proposal;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.snapshot.GroupSnapshots;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The side of a {@link RaftGroup} that the rest of the server uses. It adds requests to the group's queues and wakes
 * the loop, and it reads what the loop has published. Every method is thread-safe, and none blocks.
 */
public final class RaftReplica implements Replica {
    private final GroupContext context;
    private final LoopTasks loop;
    private final KeyspaceMachine machine;
    private final KnownLeader leader;
    private final LeaderCalls leaderCalls;
    private final LeaderTransfer transfer;
    private final ProposalQueue queue;
    private final ReadBarriers reads;
    private final Applier applier;
    private final GroupLog log;
    private final GroupSnapshots snapshots;
    private volatile boolean caughtUp;

    RaftReplica(
            GroupContext context,
            KeyspaceMachine machine,
            KnownLeader leader,
            LeaderCalls leaderCalls,
            LeaderTransfer transfer,
            ProposalQueue queue,
            ReadBarriers reads,
            Applier applier,
            GroupLog log,
            GroupSnapshots snapshots) {
        this.context = context;
        this.loop = context.loop();
        this.machine = machine;
        this.leader = leader;
        this.leaderCalls = leaderCalls;
        this.transfer = transfer;
        this.queue = queue;
        this.reads = reads;
        this.applier = applier;
        this.log = log;
        this.snapshots = snapshots;
    }

    /** The group's number, from 0. */
    public int group() {
        return context.group();
    }

    @Override
    public CompletableFuture<Outcome> propose(Request request, int bytes) {
        return propose(request, bytes, Proposal.AWAITED);
    }

    @Override
    public CompletableFuture<Outcome> propose(Request request, int bytes, BooleanSupplier abandoned) {
        CompletableFuture<Outcome> outcome = queue.propose(request, bytes, abandoned);
        loop.wake();
        return outcome;
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        return join(false).thenAccept(term -> caughtUp = true);
    }

    @Override
    public MemoryBudget memory() {
        return context.memory();
    }

    @Override
    public long loggedIndex() {
        return log.lastIndex();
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
        loop.wake();
        return done;
    }

    @Override
    public CompletableFuture<byte[]> callLeader(LeaderCall kind, byte[] request) {
        long elsewhere = leader.leaderElsewhere();
        if (elsewhere == ReplicaStatus.NO_LEADER) {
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

    @Override
    public void handleCalls(LeaderCall kind, LeaderCallHandler handler) {
        context.network().handle(group(), kind.code(), handler::handle);
    }

    @Override
    public void addListener(StateMachineListener listener) {
        machine.addListener(listener);
    }

    @Override
    public Keyspace keyspace() {
        return machine.keyspace();
    }

    @Override
    public ReplicaStatus status() {
        long applied = applier.appliedIndex();
        return new ReplicaStatus(
                context.options().clusterId(),
                context.self(),
                leader.leader(),
                leader.term(),
                Math.max(applier.committedIndex(), applied),
                applied,
                queue.pending());
    }

    @Override
    public long clusterIdForClients() {
        return RestoredIds.forClients(
                context.options().clusterId(), keyspace().revisionClock().restoredMicros());
    }

    @Override
    public boolean hasFailed() {
        return loop.failure().isDone();
    }

    @Override
    public Optional<Stall> stall() {
        return loop.stalls().worst();
    }

    @Override
    public List<Long> voters() {
        return applier.appliedConfiguration().voters();
    }

    @Override
    public boolean reachesMajority() {
        List<Long> voters = voters();
        long reached = voters.stream()
                .filter(voter -> voter == context.self() || context.network().isConnected(voter))
                .count();
        return reached > voters.size() / 2;
    }

    @Override
    public long term() {
        return leader.term();
    }

    @Override
    public CompletableFuture<KeyspaceSnapshot> snapshot() {
        return loop.submit(machine::captureWhenLoaded).thenCompose(captured -> captured);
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
        if (memberId == context.self()) {
            return CompletableFuture.completedFuture(null);
        }
        return transfer.toUnlessStalled(memberId);
    }

    /** The members of the cluster as of the last applied entry. */
    public Members members() {
        return Members.of(applier.appliedConfiguration());
    }

    /** The members of the group as of the last applied entry. */
    public Configuration appliedConfiguration() {
        return applier.appliedConfiguration();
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

    /**
     * The histogram of the time, in seconds, from a request's proposal to its outcome. Only the oldest request of each
     * batch is measured.
     */
    public Histogram proposalDurations() {
        return queue.durations();
    }

    public long failedProposals() {
        return queue.failed();
    }
}

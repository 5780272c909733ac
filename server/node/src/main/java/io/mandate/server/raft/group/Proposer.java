package io.mandate.server.raft.group;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.keyspace.api.Outcome;
import io.mandate.raft.Admission;
import io.mandate.raft.RaftCore;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.leader.KnownLeader;
import io.mandate.server.raft.leader.LeaderCalls;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.proposal.OutcomesCodec;
import io.mandate.server.raft.proposal.Proposal;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a group's queued requests: directly to the Raft core if this node leads, and otherwise by forwarding them to
 * the leader. On the leader it also handles the forwarded requests. Runs on the node's loop.
 *
 * <p>A follower acknowledges a write only when it has applied it. The leader's response names the last entry that the
 * leader has applied, which also tells the follower what is committed, so the wait costs no message.
 */
final class Proposer {
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final ProposalQueue queue;
    private final Applier applier;
    private final KnownLeader leader;
    private final LeaderCalls leaderCalls;

    Proposer(GroupContext context, ProposalQueue queue, Applier applier, KnownLeader leader, LeaderCalls leaderCalls) {
        this.network = context.network();
        this.loop = context.loop();
        this.queue = queue;
        this.applier = applier;
        this.leader = leader;
        this.leaderCalls = leaderCalls;
    }

    /** Proposes the queued requests in batches, here or at the leader. They wait while no leader can be reached. */
    void propose(RaftCore core) {
        long elsewhere = leader.leaderElsewhere();
        if (leader.isSelf()) {
            for (var batch = queue.next(); batch.isPresent(); batch = queue.next()) {
                if (core.propose(batch.get()) != Admission.ACCEPTED) {
                    queue.putBack(batch.get());
                    return;
                }
                queue.appended(core.last(), batch.get());
            }
        } else if (elsewhere != NO_LEADER && network.isConnected(elsewhere)) {
            for (var batch = queue.next(); batch.isPresent(); batch = queue.next()) {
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
                .whenComplete((response, failure) -> loop.execute(() -> forwarded(batch, response, failure)));
    }

    private void forwarded(RequestBatch batch, byte @Nullable [] response, @Nullable Throwable failure) {
        boolean neverSent = failure instanceof TransportException sending && sending.isNeverSent();
        if (neverSent || (response != null && response.length > 0 && response[0] == OutcomesCodec.NOT_LEADER)) {
            queue.putBack(batch);
        } else if (response == null || response.length == 0) {
            String reason = failure == null ? "the leader's response is empty" : String.valueOf(failure.getMessage());
            ProposalQueue.fail(batch, new ReplicationException(Kind.LEADER_CHANGED, "forwarding failed: " + reason));
        } else {
            queue.answered(OutcomesCodec.read(ByteBuffer.wrap(response, 1, response.length - 1), batch.proposals()));
        }
    }

    /** Answers requests that another node has forwarded: with all outcomes at once, when the last one is complete. */
    CompletableFuture<byte[]> proposeForwarded(byte[] request) {
        if (!leader.isSelf()) {
            return CompletableFuture.completedFuture(OutcomesCodec.notLeader());
        }
        List<Proposal> proposals = RequestBatch.decode(ByteBuffer.wrap(request), queue::proposal);
        proposals.forEach(queue::add);
        loop.wake();
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        AtomicInteger open = new AtomicInteger(proposals.size());
        BiConsumer<Outcome, Throwable> completed = (outcome, failure) -> {
            if (open.decrementAndGet() == 0) {
                response.complete(OutcomesCodec.write(
                        proposals, applier.applied(), queue.limits().writeBytesMax()));
            }
        };
        for (Proposal proposal : proposals) {
            proposal.outcome.whenComplete(completed);
        }
        return response;
    }
}

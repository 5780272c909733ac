package io.mandate.server.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.raft.Position;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.transport.PeerVersions;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bounds of answers on their way into the log, and of outcomes on their way back. */
class BoundedProposalsTest {
    private static final TxnOperation.DeleteRange DELETE_ALL = new TxnOperation.DeleteRange(KeyRange.ALL, true);

    private final MemoryBudget memory = MemoryBudget.ofHeap(64L << 20);
    private final ProposalQueue queue = new ProposalQueue(RaftSettings.DEFAULT, memory, () -> 0);
    private final Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);

    private CompletableFuture<Outcome> propose(Request request) {
        return queue.propose(request, RequestCodec.size(request));
    }

    private RequestBatch next(int version) {
        return queue.next(version, keyspace).orElseThrow();
    }

    @Test
    void aRequestHasGivenBackItsRoomWhenItsCallerIsAnswered() {
        CompletableFuture<Integer> pendingThen = propose(Request.of(DELETE_ALL)).thenApply(answer -> queue.pending());
        next(PeerVersions.V3).proposals().get(0).complete(new Outcome.Done(2));
        assertThat(pendingThen).isCompletedWithValue(0);
    }

    @Test
    void theBoundsOfTheLeaderAndOfEachRequestAreInTheEntry() {
        List<Request> requests = Stream.of(new AnswerBound(5, false), new AnswerBound(6, true), AnswerBound.NONE)
                .map(Request.of(DELETE_ALL)::with)
                .toList();
        requests.forEach(this::propose);

        RequestBatch stored = RequestBatch.ofEntry(next(PeerVersions.V3).entry());

        assertThat(stored.requests(PeerVersions.SUPPORTED)).isEqualTo(requests);
        assertThat(stored.rules(0))
                .isEqualTo(new AnswerRules(
                        queue.limits().writeBytesMax(), queue.limits().keptBytesMax(), true, false));
    }

    @Test
    void anEntryWithoutBoundsGetsNoRequestWhoseAnswerWouldBeTooLarge() {
        keyspace.apply(1, 1, TestBatches.put("k").request);
        CompletableFuture<Outcome> large = propose(Request.of(DELETE_ALL).with(new AnswerBound(1, false)));
        propose(Request.of(DELETE_ALL));

        RequestBatch batch = next(PeerVersions.V2);

        assertThat(large).isCompletedWithValue(new Outcome.Refused(2, Reason.ANSWER_TOO_LARGE));
        assertThat(batch.proposals()).hasSize(1);
        assertThat(batch.rules(9)).isEqualTo(AnswerRules.local(9, true));
    }

    @Test
    void theAnswersOfABatchFitIntoOneResponse() {
        AnswerBound half = new AnswerBound(queue.limits().writeBytesMax() / 2, true);
        for (int i = 0; i < 3; i++) {
            propose(Request.of(DELETE_ALL).with(half));
        }

        assertThat(next(PeerVersions.V3).proposals()).hasSize(2);
    }

    @Test
    void shortRequestsWithLargeAnswersOrManyOperationsAreAdmittedByTheirMemory() {
        List<TxnOperation> puts = Collections.nCopies(128, TxnOperation.Put.of(Bytes.ZERO, Bytes.EMPTY));
        for (Command heavy : List.of(DELETE_ALL, new TxnOperation.Txn(List.of(), puts, List.of()))) {
            for (int i = 0; i < RequestBatch.REQUESTS_MAX; i++) {
                propose(Request.of(heavy));
            }
            RequestBatch admitted = next(PeerVersions.V3);
            assertThat(admitted.proposals()).hasSizeBetween(2, RequestBatch.REQUESTS_MAX / 2);
            ProposalQueue.fail(admitted, ReplicationException.stopping());
        }
    }

    /** The outcomes of three requests as their follower reads them: two answers of which one fits, and a refusal. */
    private static List<Proposal> returned(boolean knowsBounds) {
        Outcome large = new Outcome.Written(2, new KeyValue(Bytes.ZERO, Bytes.owning(new byte[10_000]), 1, 1, 1, 0));
        List<Proposal> applied = Stream.of("a", "b", "c").map(TestBatches::put).toList();
        applied.get(0).complete(large);
        applied.get(1).complete(large);
        applied.get(2).complete(new Outcome.Refused(2, Reason.ANSWER_TOO_LARGE));
        byte[] response = OutcomesCodec.write(applied, Position.ZERO, 15_000, knowsBounds);

        List<Proposal> forwarded =
                Stream.of("a", "b", "c").map(TestBatches::put).toList();
        OutcomesCodec.read(ByteBuffer.wrap(response, 1, response.length - 1), forwarded)
                .complete();
        assertThat(forwarded.get(0).outcome).isCompletedWithValue(large);
        return forwarded;
    }

    @Test
    void answersBeyondTheBoundOfAResponseAreLost() {
        assertThat(returned(true).get(1).outcome).isCompletedWithValue(new Outcome.Refused(2, Reason.ANSWER_LOST));
    }

    @Test
    void anOlderReleaseGetsFailuresThatItKnowsAndThatTellWhetherTheRequestWasApplied() {
        assertThat(returned(false).subList(1, 3))
                .extracting(proposal -> ReplicationException.kindOf(catchThrowable(proposal.outcome::join)))
                .containsExactly(ReplicationException.Kind.TIMED_OUT, ReplicationException.Kind.REQUEST_TOO_LARGE);
    }
}

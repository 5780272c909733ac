package io.mandate.server.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.raft.Position;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicationException;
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

    private CompletableFuture<Outcome> propose(Request request) {
        return queue.propose(request, RequestCodec.size(request));
    }

    private RequestBatch next() {
        return queue.next().orElseThrow();
    }

    @Test
    void aRequestHasGivenBackItsRoomWhenItsCallerIsAnswered() {
        CompletableFuture<Integer> pendingThen = propose(Request.of(DELETE_ALL)).thenApply(answer -> queue.pending());
        next().proposals().get(0).complete(new Outcome.Done(2));
        assertThat(pendingThen).isCompletedWithValue(0);
    }

    @Test
    void theBoundsOfTheLeaderAndOfEachRequestAreInTheEntry() {
        List<Request> requests = Stream.of(new AnswerBound(5, false), new AnswerBound(6, true), AnswerBound.NONE)
                .map(Request.of(DELETE_ALL)::with)
                .toList();
        requests.forEach(this::propose);

        RequestBatch stored = RequestBatch.ofEntry(next().entry());

        assertThat(stored.requests()).isEqualTo(requests);
        assertThat(stored.rules(0))
                .isEqualTo(new AnswerRules(
                        queue.limits().writeBytesMax(), queue.limits().keptBytesMax(), true, false));
    }

    @Test
    void theAnswersOfABatchFitIntoOneResponse() {
        AnswerBound half = new AnswerBound(queue.limits().writeBytesMax() / 2, true);
        for (int i = 0; i < 3; i++) {
            propose(Request.of(DELETE_ALL).with(half));
        }

        assertThat(next().proposals()).hasSize(2);
    }

    @Test
    void shortRequestsWithLargeAnswersOrManyOperationsAreAdmittedByTheirMemory() {
        List<TxnOperation> puts = Collections.nCopies(128, TxnOperation.Put.of(Bytes.ZERO, Bytes.EMPTY));
        for (Command heavy : List.of(DELETE_ALL, new TxnOperation.Txn(List.of(), puts, List.of()))) {
            for (int i = 0; i < RequestBatch.REQUESTS_MAX; i++) {
                propose(Request.of(heavy));
            }
            RequestBatch admitted = next();
            assertThat(admitted.proposals()).hasSizeBetween(2, RequestBatch.REQUESTS_MAX / 2);
            ProposalQueue.fail(admitted, ReplicationException.stopping());
        }
    }

    /** The outcomes of three requests as their follower reads them: two answers of which one fits, and a refusal. */
    private static List<Proposal> returned() {
        Outcome large = new Outcome.Written(2, new KeyValue(Bytes.ZERO, Bytes.owning(new byte[10_000]), 1, 1, 1, 0));
        List<Proposal> applied = Stream.of("a", "b", "c").map(TestBatches::put).toList();
        applied.get(0).complete(large);
        applied.get(1).complete(large);
        applied.get(2).complete(new Outcome.Refused(2, Reason.ANSWER_TOO_LARGE));
        byte[] response = OutcomesCodec.write(applied, Position.ZERO, 15_000);

        List<Proposal> forwarded =
                Stream.of("a", "b", "c").map(TestBatches::put).toList();
        OutcomesCodec.read(ByteBuffer.wrap(response, 1, response.length - 1), forwarded)
                .complete();
        assertThat(forwarded.get(0).outcome).isCompletedWithValue(large);
        return forwarded;
    }

    @Test
    void answersBeyondTheBoundOfAResponseAreLost() {
        List<Proposal> forwarded = returned();

        assertThat(forwarded.get(1).outcome).isCompletedWithValue(new Outcome.Refused(2, Reason.ANSWER_LOST));
        assertThat(forwarded.get(2).outcome).isCompletedWithValue(new Outcome.Refused(2, Reason.ANSWER_TOO_LARGE));
    }
}

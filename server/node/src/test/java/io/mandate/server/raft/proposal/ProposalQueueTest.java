package io.mandate.server.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.raft.Position;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicationException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProposalQueueTest {
    private static final int REQUEST_BYTES_MAX = 3 << 19;

    private final ProposalQueue queue = new ProposalQueue(
            new RaftSettings(1, 100, 300, 1_000, REQUEST_BYTES_MAX), TestBatches.MEMORY, System::nanoTime);

    private CompletableFuture<Outcome> propose(Request request) {
        return queue.propose(request, RequestCodec.size(request));
    }

    private static Request put(int valueBytes) {
        return Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.owning(new byte[valueBytes])));
    }

    private RequestBatch next() {
        return queue.next().orElseThrow();
    }

    private static List<CompletableFuture<Outcome>> outcomesOf(RequestBatch batch) {
        return batch.proposals().stream().map(proposal -> proposal.outcome).toList();
    }

    private static void assertFailed(CompletableFuture<Outcome> proposal, ReplicationException.Kind kind, String text) {
        assertThatThrownBy(proposal::join)
                .cause()
                .hasMessageContaining(text)
                .extracting(failure -> ((ReplicationException) failure).kind())
                .isEqualTo(kind);
    }

    @Test
    void requestsThatWaitTogetherShareABatchWithinItsLimits() {
        for (int i = 0; i < RequestBatch.REQUESTS_MAX + 3; i++) {
            propose(put(1));
        }
        propose(put(RequestBatch.BYTES_MAX));
        assertThat(next().proposals()).hasSize(RequestBatch.REQUESTS_MAX);
        assertThat(next().proposals()).hasSize(3);
        assertThat(next().proposals()).as("larger than a batch").hasSize(1);
        assertThat(queue.next()).isEmpty();
    }

    @Test
    void aBatchThatWasNotAppendedKeepsItsPlace() {
        CompletableFuture<Outcome> first = propose(put(1));
        RequestBatch refused = next();
        CompletableFuture<Outcome> second = propose(put(2));
        queue.putBack(refused);
        assertThat(outcomesOf(next())).containsExactly(first, second);
    }

    @Test
    void anAppendedBatchIsReturnedWhenItsEntryIsApplied() {
        propose(put(1));
        RequestBatch batch = next();
        queue.appended(new Position(7, 2), batch);
        assertThat(queue.applied(new Position(6, 2))).isEmpty();
        assertThat(queue.applied(new Position(7, 2))).isEqualTo(batch.proposals());
        assertThat(queue.applied(new Position(8, 2))).isEmpty();
    }

    /** The entry is gone for good: another one is committed in its place. */
    @Test
    void aBatchThatAnotherLeaderReplacedIsProposedAgain() {
        CompletableFuture<Outcome> replaced = propose(put(1));
        queue.appended(new Position(7, 2), next());
        assertThat(queue.applied(new Position(7, 3))).isEmpty();
        assertThat(outcomesOf(next())).containsExactly(replaced);
    }

    /** It could be applied twice if it was proposed again: a third member may have the entry, and commit it later. */
    @Test
    void theOutcomeIsUnknownWhenAnotherLeaderRemovedTheEntry() {
        CompletableFuture<Outcome> removed = propose(put(1));
        queue.appended(new Position(9, 4), next());
        queue.appended(new Position(8, 6), TestBatches.of("c"));
        assertFailed(removed, ReplicationException.Kind.LEADER_CHANGED, "removed");
        assertThat(queue.next()).isEmpty();
        assertThat(queue.applied(new Position(8, 6))).hasSize(1);
    }

    @Test
    void theOutcomeIsUnknownWhenASnapshotReplacesTheLog() {
        CompletableFuture<Outcome> unknown = propose(put(1));
        queue.appended(new Position(7, 2), next());
        queue.restored(100);
        assertFailed(unknown, ReplicationException.Kind.LEADER_CHANGED, "snapshot");
    }

    @Test
    void overdueRequestsFailWithTheReason() {
        CompletableFuture<Outcome> appended = propose(put(1));
        queue.appended(new Position(7, 2), next());
        CompletableFuture<Outcome> waiting = propose(put(1));
        queue.expire(System.nanoTime());
        assertThat(appended).isNotDone();
        queue.expire(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        assertFailed(appended, ReplicationException.Kind.TIMED_OUT, "majority");
        assertFailed(waiting, ReplicationException.Kind.NO_LEADER, "leader");
        assertThat(queue.next()).isEmpty();
    }

    @Test
    void aRequestAboveTheLimitIsRefusedWithTheLimit() {
        assertFailed(
                propose(put(REQUEST_BYTES_MAX)),
                ReplicationException.Kind.REQUEST_TOO_LARGE,
                String.valueOf(REQUEST_BYTES_MAX));
    }

    @Test
    void requestsBeyondTheLimitAreRefusedAndWaitingOnesAreKept() {
        List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
        for (int i = 0; i < PendingProposals.COUNT_MAX; i++) {
            waiting.add(propose(put(1)));
        }
        assertFailed(
                propose(put(1)),
                ReplicationException.Kind.TOO_MANY_REQUESTS,
                String.valueOf(PendingProposals.COUNT_MAX));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(queue.pending()).isEqualTo(PendingProposals.COUNT_MAX);
    }

    @Test
    void bytesBeyondTheLimitAreRefusedUntilOthersComplete() {
        Request large = put(REQUEST_BYTES_MAX - 100);
        int fitting = PendingProposals.BYTES_MAX / REQUEST_BYTES_MAX;
        for (int i = 0; i < fitting; i++) {
            assertThat(propose(large)).isNotDone();
        }
        assertFailed(
                propose(large),
                ReplicationException.Kind.TOO_MANY_REQUESTS,
                String.valueOf(PendingProposals.BYTES_MAX));
        next().proposals().get(0).complete(new Outcome.Done(2));
        assertThat(propose(large)).isNotDone();
    }

    @Test
    void afterStopAllRequestsFailAtOnce() {
        CompletableFuture<Outcome> appended = propose(put(1));
        queue.appended(new Position(7, 2), next());
        CompletableFuture<Outcome> before = propose(put(1));
        queue.stop();
        assertFailed(appended, ReplicationException.Kind.STOPPED, "stopping");
        assertFailed(before, ReplicationException.Kind.STOPPED, "stopping");
        assertFailed(propose(put(1)), ReplicationException.Kind.STOPPED, "stopping");
        assertThat(queue.pending()).isZero();
    }

    @Test
    void theOldestRequestOfABatchIsTimedOnce() {
        AtomicLong nanos = new AtomicLong(7);
        ProposalQueue timed = new ProposalQueue(RaftSettings.DEFAULT, TestBatches.MEMORY, nanos::get);
        for (int i = 0; i < 3; i++) {
            timed.propose(put(1), RequestCodec.size(put(1)));
            nanos.addAndGet(1_000_000);
        }
        timed.putBack(timed.next().orElseThrow());
        ProposalQueue.fail(timed.next().orElseThrow(), ReplicationException.stopping());
        TextMetrics metrics = new TextMetrics();
        metrics.histogram("seconds", "", Labels.NONE, timed.durations());
        assertThat(metrics.text()).endsWith("seconds_sum 0.003\nseconds_count 1\n");
    }

    @Test
    void aRequestWhoseCallerHasLeftIsNotProposed() {
        CompletableFuture<Outcome> awaited = propose(put(1));
        CompletableFuture<Outcome> abandoned = queue.propose(put(1), RequestCodec.size(put(1)), () -> true);

        assertThat(outcomesOf(next())).containsExactly(awaited);
        assertFailed(abandoned, ReplicationException.Kind.TIMED_OUT, "left");
    }

    @Test
    void withoutALeaderAbandonedRequestsDoNotUseUpTheLimit() {
        queue.propose(put(1), RequestCodec.size(put(1)), () -> true);
        queue.expire(System.nanoTime());
        assertThat(queue.pending()).isZero();
    }

    @Test
    void aRequestThatIsInTheLogGetsItsOutcomeAlsoIfItsCallerHasLeft() {
        AtomicBoolean left = new AtomicBoolean();
        CompletableFuture<Outcome> outcome = queue.propose(put(1), RequestCodec.size(put(1)), left::get);
        queue.appended(new Position(7, 2), next());
        left.set(true);
        queue.expire(System.nanoTime());

        assertThat(outcome).isNotDone();
        assertThat(queue.applied(new Position(7, 2))).hasSize(1);
    }

    @Test
    void aGrantIsAdmittedAndGoesFirstWhenWritesHaveUsedUpTheLimit() {
        for (int i = 0; i < PendingProposals.COUNT_MAX; i++) {
            propose(put(1));
        }
        CompletableFuture<Outcome> grant = propose(Request.of(new Command.LeaseGrant(7, 2_000)));

        assertThat(outcomesOf(next()).get(0)).isSameAs(grant);
    }
}

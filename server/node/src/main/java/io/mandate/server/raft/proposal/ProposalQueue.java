package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.raft.Position;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Histogram;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the writes of this node's clients for one group until they can be proposed, which needs a leader. Waiting
 * requests are sent in batches, the {@linkplain Proposal#isUrgent urgent} ones first; those whose callers have
 * cancelled are dropped. {@link #propose} and the counters are thread-safe; everything else runs on the node's loop.
 *
 * <p>A request that this node has appended to its log waits until an entry is applied at its index. If that is its own
 * entry, the request completes with the outcome. Otherwise its entry can never be committed, so it is safely proposed
 * again. A forwarded request completes when this node has applied as many entries as the leader had applied when it
 * answered.
 */
public final class ProposalQueue {
    private record Appended(Position position, RequestBatch batch) {}

    private final RaftSettings settings;
    private final AnswerLimits limits;
    private final LongSupplier nanoTime;
    private final PendingProposals pending;
    private final Queue<Proposal> added = new ConcurrentLinkedQueue<>();
    private final Deque<Proposal> urgent = new ArrayDeque<>();
    private final Deque<Proposal> ordinary = new ArrayDeque<>();

    /** The batches that this node has appended to its log and not yet applied, in index order. */
    private final Deque<Appended> appended = new ArrayDeque<>();

    /** The leader's outcomes that wait until this node has applied their entries, in order of arrival. */
    private final Deque<LeaderOutcomes> answered = new ArrayDeque<>();

    /** The durations of proposals, in buckets from 0.1 ms to 13 s. */
    private final Histogram durations = Histogram.exponential(0.0001, 2, 18);

    private volatile boolean stopped;

    /** @param nanoTime the loop's clock */
    public ProposalQueue(RaftSettings settings, MemoryBudget memory, LongSupplier nanoTime) {
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.limits = AnswerLimits.of(memory, settings.groups(), settings.requestBytesMax());
        this.pending = new PendingProposals(settings, memory, limits.writeBytesMax());
    }

    public AnswerLimits limits() {
        return limits;
    }

    public int pending() {
        return pending.count();
    }

    /** Whether requests wait for entries that this node has appended, perhaps in an earlier term. */
    public boolean hasAppended() {
        return !appended.isEmpty();
    }

    public Histogram durations() {
        return durations;
    }

    public long failed() {
        return pending.failed();
    }

    /**
     * Adds a request; the caller then wakes the loop.
     *
     * @param bytes the encoded size of the request
     */
    CompletableFuture<Outcome> propose(Request request, int bytes) {
        return propose(request, bytes, Proposal.AWAITED);
    }

    /** As {@code propose(Request, int)}, for a caller that may cancel, which {@code abandoned} reports. */
    public CompletableFuture<Outcome> propose(Request request, int bytes, BooleanSupplier abandoned) {
        Proposal proposal = new Proposal(request, bytes, deadlineNanos(), pending, abandoned);
        add(proposal);
        return proposal.outcome;
    }

    /** Creates a proposal for {@link #add}. */
    public Proposal proposal(Request request, int bytes) {
        return new Proposal(request, bytes, deadlineNanos(), pending);
    }

    /** Packs small requests of the leader itself, for whose outcomes nobody waits, into as few batches as possible. */
    public List<RequestBatch> unanswered(List<Request> requests) {
        List<Proposal> proposals = requests.stream()
                .map(request -> proposal(request, RequestCodec.size(request)))
                .toList();
        List<RequestBatch> batches = new ArrayList<>();
        for (int from = 0; from < proposals.size(); from += RequestBatch.REQUESTS_MAX) {
            int to = Math.min(from + RequestBatch.REQUESTS_MAX, proposals.size());
            batches.add(RequestBatch.of(proposals.subList(from, to), limits));
        }
        return batches;
    }

    private long deadlineNanos() {
        return nanoTime.getAsLong() + settings.requestTimeoutMillis() * 1_000_000;
    }

    /** Adds a proposal, or fails it because of a limit, which its failure names. */
    public void add(Proposal proposal) {
        if (proposal.bytes > settings.writeBytesMax()) {
            proposal.refuse(new ReplicationException(
                    Kind.REQUEST_TOO_LARGE,
                    "a request of " + proposal.bytes + " bytes is above the limit of " + settings.writeBytesMax()));
        } else if (!pending.admit(proposal.weight, proposal.isUrgent())) {
            proposal.refuse(new ReplicationException(
                    Kind.TOO_MANY_REQUESTS, pending.limits() + ", are waiting on this node: retry later"));
        } else {
            added.add(proposal);
            if (stopped) {
                failAdded();
            }
        }
    }

    /**
     * Packs the next batch, or returns empty if no request waits. A batch ends before the answers for which memory was
     * reserved would exceed one response.
     */
    public Optional<RequestBatch> next() {
        takeAdded();
        List<Proposal> packed = new ArrayList<>();
        int bytes = 0;
        long answerBytes = 0;
        for (Proposal next = pollWaiting(); next != null; next = pollWaiting()) {
            if (!packed.isEmpty()
                    && (bytes + next.bytes > RequestBatch.BYTES_MAX
                            || packed.size() == RequestBatch.REQUESTS_MAX
                            || answerBytes + next.answerRoomBytes() > limits.writeBytesMax())) {
                waitingLike(next).addFirst(next);
                break;
            }
            if (!next.outcome.isDone() && !next.dropIfAbandoned()) {
                packed.add(next);
                bytes += next.bytes;
                answerBytes += next.answerRoomBytes();
            }
        }
        if (packed.isEmpty()) {
            return Optional.empty();
        }
        time(packed.get(0));
        return Optional.of(RequestBatch.of(packed, limits));
    }

    private @Nullable Proposal pollWaiting() {
        return urgent.isEmpty() ? ordinary.pollFirst() : urgent.pollFirst();
    }

    private Deque<Proposal> waitingLike(Proposal proposal) {
        return proposal.isUrgent() ? urgent : ordinary;
    }

    /**
     * Measures the duration of a batch's oldest request. The others are not measured, so the cost does not grow with
     * the load.
     */
    private void time(Proposal oldest) {
        if (!oldest.timed) {
            oldest.timed = true;
            long startNanos = oldest.deadlineNanos - settings.requestTimeoutMillis() * 1_000_000;
            oldest.outcome.whenComplete(
                    (outcome, failure) -> durations.observeNanos(nanoTime.getAsLong() - startNanos));
        }
    }

    private void takeAdded() {
        for (Proposal next = added.poll(); next != null; next = added.poll()) {
            waitingLike(next).addLast(next);
        }
    }

    /** Queues the requests of a batch again, because it was certainly not appended, or can never be committed. */
    public void putBack(RequestBatch batch) {
        List<Proposal> proposals = batch.proposals();
        for (int i = proposals.size() - 1; i >= 0; i--) {
            waitingLike(proposals.get(i)).addFirst(proposals.get(i));
        }
    }

    /**
     * Records a batch that this node has appended as the leader. Batches that it had appended at or after that index in
     * an earlier term fail with an unknown outcome: another leader has removed them from this log, but a third member
     * may still have them, become the leader, and commit them.
     */
    public void appended(Position position, RequestBatch batch) {
        while (!appended.isEmpty() && appended.getLast().position().index() >= position.index()) {
            fail(
                    appended.removeLast().batch(),
                    new ReplicationException(Kind.LEADER_CHANGED, "the leader has changed, and removed the request"));
        }
        appended.addLast(new Appended(position, batch));
    }

    /** Whether the entry at a position, the next one to be applied, has requests of this node. */
    public boolean isAwaited(Position position) {
        for (Appended entry : appended) {
            if (entry.position().index() >= position.index()) {
                return entry.position().equals(position);
            }
        }
        return false;
    }

    /**
     * Returns this node's proposals in the entry that was applied at a position, which the caller must complete.
     * Proposals whose entry was replaced by another one are queued again.
     */
    public List<Proposal> applied(Position position) {
        List<Proposal> own = List.of();
        while (!appended.isEmpty() && appended.getFirst().position().index() <= position.index()) {
            Appended first = appended.removeFirst();
            if (first.position().equals(position)) {
                own = first.batch().proposals();
            } else {
                putBack(first.batch());
            }
        }
        return own;
    }

    /** The leader has answered forwarded requests. */
    public void answered(LeaderOutcomes outcomes) {
        answered.addLast(outcomes);
    }

    /** The answers of the leader that wait for this node to apply their entries. */
    public Iterable<LeaderOutcomes> answered() {
        return answered;
    }

    /** Completes the forwarded requests whose entries are applied. */
    public void completeAnswered(long appliedIndex) {
        while (!answered.isEmpty() && answered.getFirst().applied().index() <= appliedIndex) {
            answered.removeFirst().complete();
        }
    }

    /**
     * Fails the requests that were appended up to {@code index}. A leader's snapshot has replaced that part of the log,
     * and whether it includes them is unknown.
     */
    public void restored(long index) {
        while (!appended.isEmpty() && appended.getFirst().position().index() <= index) {
            fail(
                    appended.removeFirst().batch(),
                    new ReplicationException(
                            Kind.LEADER_CHANGED, "the leader has changed, and its snapshot replaced the request"));
        }
    }

    public static void fail(RequestBatch batch, ReplicationException failure) {
        batch.proposals().forEach(proposal -> proposal.fail(failure));
    }

    /** Fails overdue requests. */
    public void expire(long nowNanos) {
        takeAdded();
        expire(urgent, nowNanos);
        expire(ordinary, nowNanos);
        expireAnswered(nowNanos);
        for (Appended entry : appended) {
            List<Proposal> proposals = entry.batch().proposals();
            // Stops at the first batch that is not overdue, unless it begins with an urgent request. That one may have
            // overtaken requests that are up to a request timeout older.
            if (!proposals.get(0).isOverdue(nowNanos) && !proposals.get(0).isUrgent()) {
                return;
            }
            for (Proposal proposal : proposals) {
                if (proposal.isOverdue(nowNanos)) {
                    proposal.fail(new ReplicationException(Kind.TIMED_OUT, "no majority within the request timeout"));
                }
            }
        }
    }

    private void expireAnswered(long nowNanos) {
        while (!answered.isEmpty() && answered.getFirst().expire(nowNanos)) {
            answered.removeFirst();
        }
    }

    /**
     * Fails the overdue requests at the head of a queue. It also drops those whose callers have cancelled, which would
     * otherwise use up the limit while there is no leader.
     */
    private static void expire(Deque<Proposal> waiting, long nowNanos) {
        for (Proposal first = waiting.peekFirst(); first != null; first = waiting.peekFirst()) {
            if (first.isOverdue(nowNanos)) {
                first.fail(new ReplicationException(Kind.NO_LEADER, "no leader within the request timeout"));
            } else if (!first.dropIfAbandoned()) {
                return;
            }
            waiting.removeFirst();
        }
    }

    /** Fails all requests, and all that are added from now on. */
    public void stop() {
        stopped = true;
        failAll(ReplicationException.stopping());
    }

    /**
     * Fails the requests that wait now. Those in the log may still be applied, so the failure must be indeterminate.
     */
    public void failAll(ReplicationException failure) {
        takeAdded();
        for (Proposal next = pollWaiting(); next != null; next = pollWaiting()) {
            next.fail(failure);
        }
        appended.forEach(batch -> fail(batch.batch(), failure));
        appended.clear();
        answered.forEach(outcomes -> outcomes.proposals().forEach(proposal -> proposal.fail(failure)));
        answered.clear();
    }

    private void failAdded() {
        for (Proposal next = added.poll(); next != null; next = added.poll()) {
            next.fail(ReplicationException.stopping());
        }
    }
}

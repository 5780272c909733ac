package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.Entry;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the etcd transactions of a {@link StoreGuard} so that each takes effect at most once, and tries to determine
 * the outcome after a lost response. The outcome stays unknown if the store does not respond, or if the lease has
 * ended. Thread-safe.
 *
 * <p>Each transaction creates a unique key, its <em>mark</em>, on the leader's lease, and requires that the mark does
 * not exist yet. If a retry is refused, the mark shows whether an earlier attempt succeeded. The mark of a retried
 * transaction stays until the lease ends, so that an attempt which is delayed in the network is refused too.
 */
final class MarkedWrites {
    private static final int USED_MARKS_AT_ONCE = 8;
    private static final String MARK = "/mandate/mark/";

    /** The value of a mark that was created without its write, to keep that write from ever taking effect. */
    private static final ByteString CANCELLED = ByteString.copyFromUtf8("cancelled");

    /** A term that may write, with its leader key in the election, and the version of the fence that names the term. */
    record Holder(Fence term, Entry leader, long fenceVersion) {
        boolean isOf(Term other) {
            return term.equals(Fence.of(other));
        }

        ByteString key() {
            return ByteString.copyFromUtf8(leader.key());
        }

        long leaseId() {
            return leader.leaseId();
        }
    }

    private final EtcdStore store;
    private final String resource;
    private final ByteString fenceKey;
    private final String id = UUID.randomUUID().toString();

    /** The marks of writes that succeeded at the first attempt. No retry needs them, so later writes delete them. */
    private final Queue<ByteString> usedMarks = new ConcurrentLinkedQueue<>();

    MarkedWrites(EtcdStore store, String resource, ByteString fenceKey) {
        this.fenceKey = fenceKey;
        this.store = store;
        this.resource = resource;
    }

    /**
     * Sends a write. If it is refused because the fence has changed, this method calls {@code admitAgain}. The result
     * is then a conflict if the term is admitted again, and otherwise the failure of that call.
     */
    CompletableFuture<GuardedWrite<Long>> send(
            Term term, Holder holder, StoreChanges changes, Supplier<CompletableFuture<Holder>> admitAgain) {
        ByteString mark = ByteString.copyFromUtf8(resource + MARK + id + "/" + UUID.randomUUID());
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(
                        Transactions.wasCreatedAt(holder.key(), holder.leader().creation()))
                .addCompare(Transactions.isAt(fenceKey, holder.fenceVersion()))
                .addCompare(Transactions.isAt(mark, 0))
                .addAllCompare(changes.expected())
                .addAllSuccess(changes.operations())
                .addSuccess(Transactions.put(mark, ByteString.EMPTY, holder.leaseId()))
                .addFailure(Transactions.get(holder.key()))
                .addFailure(Transactions.get(mark))
                .addFailure(Transactions.get(fenceKey));
        for (int i = 0; i < USED_MARKS_AT_ONCE; i++) {
            ByteString used = usedMarks.poll();
            if (used != null) {
                txn.addSuccess(Transactions.delete(used));
            }
        }
        AtomicInteger attempts = new AtomicInteger();
        return store.writes()
                .transact(txn.build(), holder.leaseId(), attempts::set)
                .handle((answer, failure) -> answer == null
                        ? failed(term, failure, attempts.get())
                        : judged(term, holder, mark, answer, attempts.get() > 1)
                                .thenCompose(
                                        write -> write instanceof GuardedWrite.Conflict && !hasFence(holder, answer)
                                                ? admitAgain.get().thenApply(admitted -> write)
                                                : CompletableFuture.completedFuture(write)))
                .thenCompose(judged -> judged);
    }

    private static boolean hasFence(Holder holder, TxnResponse refusal) {
        return refusal.getResponses(2).getResponseRange().getKvsList().stream()
                .anyMatch(fence -> fence.getModRevision() == holder.fenceVersion());
    }

    private CompletableFuture<GuardedWrite<Long>> failed(Term term, Throwable failure, int attempts) {
        if (Refusals.isNoSuchLease(failure)) {
            // The term is over, because the leader's key was deleted with its lease.
            return superseded(term, attempts > 1);
        }
        Throwable cause = Causes.unwrap(failure);
        String why = Causes.describe(cause);
        return CompletableFuture.failedFuture(
                attempts == 0 || (attempts == 1 && Refusals.isRefused(failure))
                        ? GuardException.nothingWritten(resource, why, cause)
                        : unknown(why, cause));
    }

    private CompletableFuture<GuardedWrite<Long>> judged(
            Term term, Holder holder, ByteString mark, TxnResponse answer, boolean repeated) {
        long revision = answer.getHeader().getRevision();
        if (answer.getSucceeded()) {
            if (!repeated) {
                usedMarks.add(mark);
            }
            return CompletableFuture.completedFuture(new GuardedWrite.Written<>(revision));
        }
        List<KeyValue> marks = answer.getResponses(1).getResponseRange().getKvsList();
        if (!marks.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new GuardedWrite.Written<>(marks.getFirst().getModRevision()));
        }
        boolean leads = answer.getResponses(0).getResponseRange().getKvsList().stream()
                .anyMatch(kv -> kv.getCreateRevision() == holder.leader().creation());
        if (!leads) {
            return superseded(term, repeated);
        }
        GuardedWrite<Long> conflict = new GuardedWrite.Conflict<>(revision);
        return repeated ? cancelled(holder, mark, conflict) : CompletableFuture.completedFuture(conflict);
    }

    /**
     * Makes the conflict of a retried write final by creating its mark. An earlier attempt may still be in the network,
     * and a comparison that failed now could succeed when it arrives. If such an attempt has taken effect in the
     * meantime, the result is a successful write.
     */
    private CompletableFuture<GuardedWrite<Long>> cancelled(
            Holder holder, ByteString mark, GuardedWrite<Long> conflict) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Transactions.isAt(mark, 0))
                .addSuccess(Transactions.put(mark, CANCELLED, holder.leaseId()))
                .addFailure(Transactions.get(mark))
                .build();
        return store.writes().transact(txn, holder.leaseId(), attempt -> {}).handle((answer, failure) -> {
            if (answer == null) {
                throw unknown(
                        "a copy of the request may be in flight, and could not be cancelled", Causes.unwrap(failure));
            }
            if (answer.getSucceeded()) {
                return conflict;
            }
            KeyValue present = answer.getResponses(0).getResponseRange().getKvs(0);
            return present.getValue().equals(CANCELLED)
                    ? conflict
                    : new GuardedWrite.Written<>(present.getModRevision());
        });
    }

    /**
     * Fails the write of a term whose key is gone.
     *
     * @param repeated whether the request was retried. An earlier attempt may then have taken effect, and its mark was
     *     deleted with the lease
     */
    private CompletableFuture<GuardedWrite<Long>> superseded(Term term, boolean repeated) {
        return StoredElections.leader(store, term.election())
                // The current leader is read only for the message, so a failed read must not replace the outcome.
                .exceptionally(unread -> Optional.empty())
                .thenCompose(first -> over(term, first))
                .<GuardedWrite<Long>>thenApply(over -> {
                    throw repeated
                            ? unknown("the answer was lost, and the term ended before the request was repeated", over)
                            : over;
                })
                .toCompletableFuture();
    }

    private OutcomeUnknownException unknown(String why, @Nullable Throwable cause) {
        return new OutcomeUnknownException(
                resource, why + "; repeat the write if it was done by once(…), else read first", cause);
    }

    /**
     * Ends a term that has no key in the store, and returns the exception with which its write is refused.
     *
     * @param first the key of the election's current leader, or empty if none is known
     */
    CompletableFuture<RuntimeException> over(Term term, Optional<Entry> first) {
        return StoredElections.tokenOffset(store, term.election())
                .thenApply(offset -> over(
                        term, first.map(leader -> offset + leader.creation()).orElse(0L)))
                .toCompletableFuture();
    }

    private RuntimeException over(Term term, long tokenOfLeader) {
        if (tokenOfLeader > term.token()) {
            return StaleTokenException.of(resource, term, tokenOfLeader);
        }
        return TermEndedException.superseded(
                term,
                "write to " + resource + " refused, nothing was written: this store has no key of term " + term.token()
                        + " in election " + term.election() + ", which is over, or held on another store; stop this"
                        + " work, and guard keys only in the store that the election is held on");
    }
}

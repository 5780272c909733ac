package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.RequestLimits;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Implements the compare-and-set and the conditional delete of {@link EtcdStore} with etcd transactions. That class
 * describes what happens if a response is lost. Thread-safe.
 */
final class KeyWrites {
    private final Unary unary;
    private final RequestIds requestIds;
    private final StoreFailures failures;

    KeyWrites(Unary unary, RequestIds requestIds, StoreFailures failures) {
        this.unary = unary;
        this.requestIds = requestIds;
        this.failures = failures;
    }

    CompletableFuture<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        ConditionalPut change = new ConditionalPut(key, expectedVersion, value);
        TxnRequest txn = swap(change, leaseId);
        return unary.ask(KVGrpc.getTxnMethod(), attempt -> txn, requestIds.of(leaseId))
                .thenApply(answer -> swapped(answer, change, leaseId))
                .exceptionally(failure -> {
                    requireNoSuchLease(leaseId, failure);
                    return new CasResult.NoSuchLease();
                });
    }

    CompletableFuture<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        RequestLimits.requireBatchOfWrites(
                changes.stream().map(ConditionalPut::key).toList());
        return Batches.ask(changes, some -> swapAtOnce(some, leaseId));
    }

    private CompletableFuture<List<CasResult>> swapAtOnce(List<ConditionalPut> changes, long leaseId) {
        TxnRequest txn = Transactions.all(
                changes.stream().map(change -> swap(change, leaseId)).toList());
        return unary.ask(KVGrpc.getTxnMethod(), attempt -> txn, requestIds.of(leaseId))
                .thenApply(answer -> IntStream.range(0, changes.size())
                        .mapToObj(i -> swapped(answer.getResponses(i).getResponseTxn(), changes.get(i), leaseId))
                        .toList())
                .exceptionally(failure -> {
                    requireNoSuchLease(leaseId, failure);
                    return changes.stream()
                            .<CasResult>map(change -> new CasResult.NoSuchLease())
                            .toList();
                });
    }

    private static TxnRequest swap(ConditionalPut change, long leaseId) {
        RequestLimits.requireWrite(change.key(), change.expectedVersion(), change.value());
        return Transactions.swap(
                ByteString.copyFromUtf8(change.key()),
                change.expectedVersion(),
                ByteString.copyFromUtf8(change.value()),
                leaseId);
    }

    /** Throws the failure, unless it says that the lease does not exist. */
    private void requireNoSuchLease(long leaseId, Throwable failure) {
        if (leaseId == 0 || !Refusals.isNoSuchLease(failure)) {
            throw failures.translate(failure);
        }
    }

    private static CasResult swapped(TxnResponse answer, ConditionalPut change, long leaseId) {
        RangeResponse range =
                answer.getResponses(answer.getResponsesCount() - 1).getResponseRange();
        if (range.getKvsCount() == 0) {
            return new CasResult.Refused(null);
        }
        KeyValue present = range.getKvs(0);
        boolean oursByAnEarlierAttempt = leaseId != 0
                && present.getLease() == leaseId
                && present.getValue().toStringUtf8().equals(change.value());
        return answer.getSucceeded() || oursByAnEarlierAttempt
                ? new CasResult.Written(KeyValues.entry(present))
                : new CasResult.Refused(KeyValues.entry(present));
    }

    CompletableFuture<Boolean> delete(String key, long creation) {
        TxnRequest txn = Transactions.delete(KeyValues.key(key), creation);
        return failures.translated(unary.ask(KVGrpc.getTxnMethod(), txn, StoreMetadata.none()))
                .thenApply(TxnResponse::getSucceeded);
    }

    CompletableFuture<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        RequestLimits.requireBatchOfWrites(
                removals.stream().map(ConditionalDelete::key).toList());
        return Batches.ask(removals, this::deleteAtOnce);
    }

    private CompletableFuture<List<Boolean>> deleteAtOnce(List<ConditionalDelete> removals) {
        TxnRequest txn = Transactions.all(removals.stream()
                .map(removal -> Transactions.delete(KeyValues.key(removal.key()), removal.creation()))
                .toList());
        return failures.translated(unary.ask(KVGrpc.getTxnMethod(), txn, StoreMetadata.none()))
                .thenApply(answer -> answer.getResponsesList().stream()
                        .map(response -> response.getResponseTxn().getSucceeded())
                        .toList());
    }

    /**
     * Sends a transaction that is safe to repeat.
     *
     * @param leaseId the lease whose request ids let Mandate recognize a retry
     * @param attempts receives the number of each attempt, starting at 1
     */
    CompletableFuture<TxnResponse> transact(TxnRequest txn, long leaseId, IntConsumer attempts) {
        Unary.OfAttempt<TxnRequest> request = attempt -> {
            attempts.accept(attempt);
            return txn;
        };
        return failures.translated(unary.ask(KVGrpc.getTxnMethod(), request, requestIds.of(leaseId)));
    }
}

package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.ResponseOp;
import io.mandate.etcdapi.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Implements the reads and prefix lists of {@link EtcdStore} with etcd range requests. A batch is sent as one
 * transaction, but {@link Batches} splits one that is too large, so its reads need not see the same revision.
 * Thread-safe.
 */
final class KeyReads {
    private final Unary unary;
    private final StoreFailures failures;

    KeyReads(Unary unary, StoreFailures failures) {
        this.unary = unary;
        this.failures = failures;
    }

    CompletableFuture<Optional<Entry>> read(String key) {
        RangeRequest range =
                RangeRequest.newBuilder().setKey(KeyValues.key(key)).build();
        return range(range).thenApply(KeyReads::first);
    }

    private static Optional<Entry> first(RangeResponse answer) {
        return answer.getKvsList().stream().findFirst().map(KeyValues::entry);
    }

    CompletableFuture<List<Optional<Entry>>> readAll(List<String> keys) {
        RequestLimits.requireBatch(keys.size());
        return ranges(keys.stream()
                        .map(key -> RangeRequest.newBuilder()
                                .setKey(KeyValues.key(key))
                                .build())
                        .toList())
                .thenApply(answers -> answers.stream().map(KeyReads::first).toList());
    }

    CompletableFuture<List<Entry>> list(String prefix, int limit) {
        return range(thoseWith(prefix, limit)).thenApply(KeyReads::entries);
    }

    CompletableFuture<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        RequestLimits.requireBatch(prefixes.size());
        return ranges(prefixes.stream().map(prefix -> thoseWith(prefix, limit)).toList())
                .thenApply(answers -> answers.stream().map(KeyReads::entries).toList());
    }

    private static RangeRequest thoseWith(String prefix, int limit) {
        RequestLimits.requireLimit(limit);
        ByteString first = KeyValues.key(prefix);
        return RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(KeyValues.endOf(first))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(limit)
                .build();
    }

    private static List<Entry> entries(RangeResponse answer) {
        return answer.getKvsList().stream().map(KeyValues::entry).toList();
    }

    private CompletableFuture<List<RangeResponse>> ranges(List<RangeRequest> ranges) {
        return Batches.ask(ranges, this::rangesAtOnce);
    }

    /** Reads several ranges in one read-only transaction. */
    private CompletableFuture<List<RangeResponse>> rangesAtOnce(List<RangeRequest> ranges) {
        TxnRequest.Builder all = TxnRequest.newBuilder();
        ranges.forEach(range -> all.addSuccess(RequestOp.newBuilder().setRequestRange(range)));
        return failures.translated(unary.ask(KVGrpc.getTxnMethod(), all.build(), StoreMetadata.none()))
                .thenApply(answer -> answer.getResponsesList().stream()
                        .map(ResponseOp::getResponseRange)
                        .toList());
    }

    private CompletableFuture<RangeResponse> range(RangeRequest range) {
        return failures.translated(unary.ask(KVGrpc.getRangeMethod(), range, StoreMetadata.none()));
    }
}

package io.mandate.server.etcd.kv;

import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.ResponseHeader;
import io.mandate.etcdapi.ResponseOp;
import io.mandate.etcdapi.TxnResponse;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.OperationCount;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Executes a range or a read-only transaction whose response is too large to build as one protobuf message. The
 * response is encoded while it is sent, see {@link LongAnswers}. Thread-safe.
 */
record LongRanges(LongAnswers answers, Headers headers, OperationCount reads) {

    /** Reads the local keyspace, so a linearizable read must have passed its barrier. */
    CompletableFuture<LongAnswer> read(Caller caller, TxnOperation operation) {
        return caller.read(
                Requirement.of(operation),
                () -> answers.read(caller, oldestRevision(operation), keyspace -> List.of(read(keyspace, operation))));
    }

    private static long oldestRevision(TxnOperation operation) {
        if (operation instanceof TxnOperation.Txn txn) {
            return Stream.concat(txn.success().stream(), txn.failure().stream())
                    .mapToLong(LongRanges::oldestRevision)
                    .min()
                    .orElse(Long.MAX_VALUE);
        }
        return operation instanceof TxnOperation.Range range && range.revision() > 0
                ? range.revision()
                : Long.MAX_VALUE;
    }

    private LongMessage read(Keyspace keyspace, TxnOperation operation) {
        // A key-value counts as its data plus 100 bytes in the store, and plus 160 bytes in an answer, hence 8/5. So
        // every range is within this bound, and only a transaction that reads the same keys repeatedly can exceed it.
        long bytesMax = Math.max(answers.replica().memory().bytes(Share.DATA), keyspace.sizeBytes()) / 5 * 8;
        Outcome outcome = operation instanceof TxnOperation.Txn txn
                ? keyspace.read(txn, bytesMax)
                : keyspace.range((TxnOperation.Range) operation, bytesMax);
        if (BoundedAnswers.isTooLarge(outcome)) {
            throw EtcdErrors.readTooLarge(bytesMax).asRuntimeException();
        }
        reads.add(outcome);
        ResponseHeader header = headers.at(outcome.revision());
        return outcome instanceof Outcome.Decided decided
                ? decided(decided, header)
                : ranged(UnaryResponses.expect(outcome, Outcome.Ranged.class), header);
    }

    private static LongMessage ranged(Outcome.Ranged ranged, ResponseHeader header) {
        RangeResponse others = RangeResponse.newBuilder()
                .setHeader(header)
                .setCount(ranged.count())
                .setMore(ranged.more())
                .build();
        return LongMessage.of(
                others, RangeResponse.KVS_FIELD_NUMBER, ranged.keyValues(), ResponseTranslation::keyValue);
    }

    private static LongMessage decided(Outcome.Decided decided, ResponseHeader header) {
        TxnResponse others = TxnResponse.newBuilder()
                .setHeader(header)
                .setSucceeded(decided.succeeded())
                .build();
        return LongMessage.of(
                others,
                TxnResponse.RESPONSES_FIELD_NUMBER,
                decided.outcomes().stream().map(LongRanges::nested).toList());
    }

    /**
     * Translates a response inside a transaction, with the same header that {@link ResponseTranslation} would give it.
     */
    private static LongMessage nested(Outcome outcome) {
        ResponseOp empty = ResponseOp.getDefaultInstance();
        if (outcome instanceof Outcome.Decided decided) {
            LongMessage txn = decided(decided, ResponseHeader.getDefaultInstance());
            return LongMessage.of(empty, ResponseOp.RESPONSE_TXN_FIELD_NUMBER, List.of(txn));
        }
        ResponseHeader header =
                ResponseHeader.newBuilder().setRevision(outcome.revision()).build();
        LongMessage range = ranged((Outcome.Ranged) outcome, header);
        return LongMessage.of(empty, ResponseOp.RESPONSE_RANGE_FIELD_NUMBER, List.of(range));
    }
}

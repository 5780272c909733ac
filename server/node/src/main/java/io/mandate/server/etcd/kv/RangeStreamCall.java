package io.mandate.server.etcd.kv;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RangeStreamResponse;
import io.mandate.etcdapi.ResponseHeader;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Outcome;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.etcd.call.UnaryResponses;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends one range in parts, all of one revision. A part is read only when the client is ready for it, so the range may
 * be larger than any answer. No history is kept for a slow client: a compaction beyond the revision ends the stream, as
 * in etcd. Thread-safe.
 */
final class RangeStreamCall {
    /** The size limit of a part. Only a part that consists of a single key-value may exceed it. */
    private static final int PART_BYTES_MAX = 1 << 20;

    private static final int FIRST_PART_KEYS = 128;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** Reads from the local keyspace; throws the refusal. */
    @FunctionalInterface
    interface Source {
        Outcome read(RangeRequest part, long answerBytesMax);
    }

    private final ServerCallStreamObserver<RangeStreamResponse> responses;
    private final Source source;
    private final Executor executor;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean ended = new AtomicBoolean();

    /** The remainder of the range; null until {@link #start}. After that, only the scheduled task changes it. */
    private volatile @Nullable Rest rest;

    /**
     * What is not sent yet.
     *
     * @param part the next part, at the stream's revision
     * @param keys how many are left to send
     * @param summary the fields that only the last part has
     */
    private record Rest(RangeRequest part, long keys, RangeResponse summary) {}

    RangeStreamCall(ServerCallStreamObserver<RangeStreamResponse> responses, Source source, Executor executor) {
        this.responses = responses;
        this.source = source;
        this.executor = executor;
        responses.setOnReadyHandler(this::schedule);
        responses.setOnCancelHandler(() -> ended.set(true));
    }

    /** Throws etcd's refusal of a request that cannot be answered part by part in the order of the keys. */
    static void requireStreamable(RangeRequest request) {
        if (request.getSortTarget() != RangeRequest.SortTarget.KEY
                || request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
            throw unsupported("custom sort orders");
        }
        if (request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0) {
            throw unsupported("revision filters");
        }
    }

    private static RuntimeException unsupported(String what) {
        return Status.UNIMPLEMENTED
                .withDescription("RangeStream does not support " + what)
                .asRuntimeException();
    }

    /** Starts to send a range that had {@code count} keys when it was read at the header's revision. */
    void start(RangeRequest request, ResponseHeader header, long count) {
        long keys = request.getLimit() > 0 ? Math.min(request.getLimit(), count) : count;
        RangeRequest first = request.toBuilder()
                .setRevision(request.getRevision() > 0 ? request.getRevision() : header.getRevision())
                .setLimit(Math.min(keys, FIRST_PART_KEYS))
                .build();
        RangeResponse summary = RangeResponse.newBuilder()
                .setHeader(header)
                .setCount(count)
                .setMore(!request.getCountOnly() && keys < count)
                .build();
        rest = new Rest(first, request.getCountOnly() ? 0 : keys, summary);
        schedule();
    }

    void fail(Throwable failure) {
        if (ended.compareAndSet(false, true)) {
            responses.onError(EtcdErrors.of(failure).asRuntimeException());
        }
    }

    /**
     * Schedules the next part if the client is ready for it. Each part is a task of its own, so that a long stream does
     * not keep a thread from other reads.
     */
    private void schedule() {
        if (rest != null && !ended.get() && responses.isReady() && scheduled.compareAndSet(false, true)) {
            try {
                executor.execute(this::sendNext);
            } catch (RejectedExecutionException busy) {
                fail(busy);
            }
        }
    }

    private void sendNext() {
        try {
            Rest unsent = rest;
            if (unsent != null && !ended.get()) {
                send(unsent);
            }
        } catch (RuntimeException | OutOfMemoryError failed) {
            fail(failed);
        }
        scheduled.set(false);
        schedule();
    }

    private void send(Rest unsent) {
        if (unsent.keys == 0) {
            finish(unsent.summary);
            return;
        }
        long limit = unsent.part.getLimit();
        Outcome outcome = source.read(unsent.part, limit == 1 ? Long.MAX_VALUE : PART_BYTES_MAX);
        if (outcome instanceof Outcome.Refused refused && refused.reason() == Outcome.Refused.Reason.ANSWER_TOO_LARGE) {
            rest = new Rest(unsent.part.toBuilder().setLimit(limit / 2).build(), unsent.keys, unsent.summary);
            return;
        }
        Outcome.Ranged ranged = UnaryResponses.expect(outcome, Outcome.Ranged.class);
        RangeResponse.Builder part =
                ResponseTranslation.ranged(ranged).clearCount().clearMore();
        long keys = unsent.keys - part.getKvsCount();
        if (keys == 0) {
            finish(part.mergeFrom(unsent.summary).build());
            return;
        }
        RangeRequest next = unsent.part.toBuilder()
                .setKey(part.getKvs(part.getKvsCount() - 1).getKey().concat(ZERO))
                .setLimit(Math.min(keys, AnswerSize.of(ranged) < PART_BYTES_MAX / 2 ? 2 * limit : limit))
                .build();
        rest = new Rest(next, keys, unsent.summary);
        responses.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
    }

    private void finish(RangeResponse last) {
        responses.onNext(RangeStreamResponse.newBuilder().setRangeResponse(last).build());
        if (ended.compareAndSet(false, true)) {
            responses.onCompleted();
        }
    }
}

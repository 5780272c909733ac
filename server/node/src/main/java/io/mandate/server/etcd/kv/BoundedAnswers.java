package io.mandate.server.etcd.kv;

import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.memory.AnswerLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;

/**
 * Executes the reads and writes of the KV service so that their responses stay within the node's memory for responses,
 * the {@link AnswerRoom}. Thread-safe.
 *
 * <p>The size of a write's response is unknown until the write is applied, when it is too late to reserve memory. So a
 * write is proposed with a small size limit, which nearly all responses meet and which needs no reservation. If its
 * response would be larger, the keyspace refuses the write without any effect. This class then reserves more memory,
 * and proposes the write again with a higher limit.
 */
final class BoundedAnswers {
    /**
     * A write's first size limit is the memory for responses divided by this, so that the responses to all pending
     * writes of a group fit together.
     */
    private static final int FIRST_BOUND_PARTS = 8_192;

    private static final int FIRST_BOUND_BYTES_MAX = 64 << 10;

    /**
     * The factor by which a write's size limit grows with each retry. With it, a write is proposed at most five times.
     */
    private static final int BOUND_GROWTH = 32;

    /**
     * The multiple of a write's size limit that is reserved. An answer that comes from another node is in memory twice:
     * encoded and decoded.
     */
    private static final int WRITE_COPIES = 2;

    /** The largest answer to a write that is translated on the applying thread. */
    private static final int INLINE_BYTES_MAX = 16 << 10;

    private final AnswerRoom room;
    private final Writes writes;
    private final Executor largeReads;
    private final AnswerBound first;

    BoundedAnswers(AnswerRoom room, Writes writes, Executor largeReads) {
        this.room = room;
        this.writes = writes;
        this.largeReads = largeReads;
        long firstBytes = Math.min(FIRST_BOUND_BYTES_MAX, room.bytesMax() / FIRST_BOUND_PARTS);
        this.first = new AnswerBound((int) Math.max(AnswerLimits.UNCOUNTED_BYTES_MAX, firstBytes), false);
    }

    /**
     * Reads on this thread. If there is no room for the answer, drops it, and reads again when there is. An answer that
     * {@linkplain #isTooLarge is too large} is left to {@link LongRanges}.
     *
     * @param read performs the read, with the given size limit for its answer
     */
    CompletableFuture<Outcome> read(Caller caller, LongFunction<Outcome> read) {
        Outcome outcome = readWithinBound(read);
        long bytes = AnswerSize.of(outcome);
        if (bytes <= AnswerLimits.UNCOUNTED_BYTES_MAX) {
            return CompletableFuture.completedFuture(outcome);
        }
        if (room.tryReserve(bytes)) {
            room.settle(caller, bytes, bytes);
            return CompletableFuture.completedFuture(outcome);
        }
        return room.reserve(bytes)
                .thenCompose(reserved -> CompletableFuture.completedFuture(read)
                        .thenApplyAsync(this::readWithinBound, largeReads)
                        .whenComplete((again, failure) ->
                                room.settle(caller, bytes, again == null ? 0 : AnswerSize.of(again))));
    }

    private Outcome readWithinBound(LongFunction<Outcome> read) {
        return read.apply(room.limits().wholeBytesMax());
    }

    static boolean isTooLarge(Outcome outcome) {
        return isRefused(outcome, Reason.ANSWER_TOO_LARGE);
    }

    /** Submits a write. The future of a large answer completes off the node's loop. */
    CompletableFuture<Outcome> write(Caller caller, Request request) {
        if (AnswerSize.isAlwaysZero(request.command())) {
            return writes.submit(caller, request);
        }
        AnswerBound bound = room.isFull() ? new AnswerBound(AnswerLimits.UNCOUNTED_BYTES_MAX, false) : first;
        return writes.submit(caller, request.with(bound))
                .thenCompose(outcome -> answered(caller, request.with(bound), outcome, 0));
    }

    private CompletableFuture<Outcome> answered(Caller caller, Request request, Outcome outcome, long reservedBytes) {
        // ANSWER_LOST is retried too: the keyspace reports it for a repeated request id whose kept answer exceeds the
        // size limit.
        if (isRefused(outcome, Reason.ANSWER_TOO_LARGE)
                || (isRefused(outcome, Reason.ANSWER_LOST) && request.id() != null)) {
            room.settle(caller, reservedBytes, 0);
            return request.answerBound().isLast() ? refused(request, outcome) : writeWithMoreRoom(caller, request);
        }
        long bytes = AnswerSize.of(outcome);
        if (bytes <= INLINE_BYTES_MAX) {
            room.settle(caller, reservedBytes, bytes);
            return CompletableFuture.completedFuture(outcome);
        }
        CompletableFuture<Outcome> handedOver = new CompletableFuture<>();
        Runnable answer = () -> {
            handedOver.complete(outcome);
            room.settle(caller, reservedBytes, bytes);
        };
        try {
            largeReads.execute(answer);
        } catch (RejectedExecutionException busy) {
            answer.run(); // the write was applied, so it must not look refused
        }
        return handedOver;
    }

    private CompletableFuture<Outcome> writeWithMoreRoom(Caller caller, Request refused) {
        int bytesMax = writeBytesMax(refused);
        int bytes = (int) Math.min(bytesMax, (long) refused.answerBound().bytes() * BOUND_GROWTH);
        Request request = refused.with(new AnswerBound(bytes, bytes == bytesMax));
        long reservedBytes = (long) WRITE_COPIES * bytes;
        return room.reserve(reservedBytes)
                .thenCompose(reserved -> CompletableFuture.completedFuture(request)
                        .thenCompose(again -> writes.submit(caller, again))
                        .whenComplete((outcome, failure) -> {
                            if (failure != null) {
                                room.release(reservedBytes);
                            }
                        }))
                .thenCompose(outcome -> answered(caller, request, outcome, reservedBytes));
    }

    private int writeBytesMax(Request request) {
        AnswerLimits limits = room.limits();
        return request.id() == null ? limits.writeBytesMax() : Math.min(limits.writeBytesMax(), limits.keptBytesMax());
    }

    private CompletableFuture<Outcome> refused(Request request, Outcome outcome) {
        return isRefused(outcome, Reason.ANSWER_LOST)
                ? CompletableFuture.completedFuture(outcome)
                : CompletableFuture.failedFuture(
                        EtcdErrors.writeTooLarge(writeBytesMax(request)).asRuntimeException());
    }

    private static boolean isRefused(Outcome outcome, Reason reason) {
        return outcome instanceof Outcome.Refused refused && refused.reason() == reason;
    }
}

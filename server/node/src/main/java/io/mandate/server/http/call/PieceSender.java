package io.mandate.server.http.call;

import io.grpc.Status;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.meter.Quoted;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a {@link LongAnswer}, a piece whenever the client is ready for one. Each piece is a task of its own, off the
 * connection's loop, so neither the loop nor other reads wait for a whole answer. Thread-safe.
 */
public final class PieceSender {
    private static final Logger LOG = LoggerFactory.getLogger(PieceSender.class);

    /** A piece ends with the element that reaches this size. */
    private static final int PIECE_BYTES = 128 << 10;

    /** The transport to which the pieces are written: gRPC or the JSON gateway. */
    public interface Wire {
        /** Whether a piece may be written. If not, {@link #resume} is called later. */
        boolean isReady();

        LongAnswer.Encoder encoder(ByteBuf piece);

        /** Sends a piece, and releases it. */
        void write(ByteBuf piece);

        /** Ends the call, of whose answer a part may have been sent. */
        void fail(Status status);
    }

    private final LongAnswer answer;
    private final ByteBufAllocator buffers;
    private final Wire wire;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final List<Runnable> deferred = new ArrayList<>();
    private volatile boolean isSent;
    private volatile boolean hasFailed;

    public PieceSender(LongAnswer answer, ByteBufAllocator buffers, Wire wire) {
        this.answer = answer;
        this.buffers = buffers;
        this.wire = wire;
    }

    public void start() {
        answer.ended().thenRun(this::resume);
        resume();
    }

    /** Whether the whole answer has been sent, so that the call may send other messages. */
    public boolean isSent() {
        return isSent;
    }

    /**
     * Postpones an action on the call until the answer is sent; the action is dropped if sending fails. Returns false
     * if the answer has already been sent, and the caller must then run the action itself.
     */
    public synchronized boolean defer(Runnable step) {
        if (!isSent && !hasFailed) {
            deferred.add(step);
        }
        return !isSent;
    }

    /** Schedules the next piece if the client is ready for it, or the failure of the call if the answer was aborted. */
    public void resume() {
        if (!isSent
                && !hasFailed
                && (answer.failure() != null || wire.isReady())
                && scheduled.compareAndSet(false, true)) {
            try {
                answer.executor().execute(this::sendNext);
            } catch (RejectedExecutionException busy) {
                fail(Status.UNKNOWN.withDescription("etcdserver: too many requests"));
            }
        }
    }

    private void sendNext() {
        try {
            if (answer.failure() != null) {
                fail(Status.UNAVAILABLE.withDescription("mandate: " + answer.failure()));
            } else if (!isSent && !hasFailed && wire.isReady()) {
                sendPiece();
            }
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError failed) {
            LOG.error("request-failed cause={}", Quoted.of(failed), failed);
            fail(Status.INTERNAL.withDescription(
                    "mandate: the answer could not be sent; the log of the node says why"));
        }
        scheduled.set(false);
        resume();
    }

    private void sendPiece() throws IOException {
        answer.advanced();
        ByteBuf piece = buffers.ioBuffer(2 * PIECE_BYTES);
        try {
            LongAnswer.Encoder encoder = wire.encoder(piece);
            boolean hasMore = true;
            while (hasMore && piece.readableBytes() < PIECE_BYTES) {
                hasMore = answer.encodeNext(encoder);
            }
            if (answer.failure() == null) {
                wire.write(piece.retain());
                if (!hasMore) {
                    finish();
                }
            }
        } finally {
            piece.release();
        }
    }

    private void finish() {
        synchronized (this) {
            isSent = true;
            deferred.forEach(Runnable::run);
            deferred.clear();
        }
        answer.sent();
    }

    private void fail(Status status) {
        synchronized (this) {
            if (isSent || hasFailed) {
                return;
            }
            hasFailed = true;
            deferred.clear();
        }
        wire.fail(status);
        answer.abort(String.valueOf(status.getDescription()));
    }
}

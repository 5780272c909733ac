package io.mandate.server.http.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a gRPC call, and charges its responses to the call's {@link CallMemory} until the client has read them. The
 * threading rules are the same as for any gRPC server call.
 */
final class CountedCall extends SimpleForwardingServerCall<Object, Object> {

    private final MethodDescriptor<Object, Object> method;
    private final CallMemory memory;
    private final GrpcInternals grpc;
    private boolean refused;

    /** The sender of the last long answer. Most calls have none. */
    private volatile @Nullable PieceSender pieces;

    CountedCall(
            ServerCall<Object, Object> call,
            MethodDescriptor<Object, Object> method,
            CallMemory memory,
            GrpcInternals grpc) {
        super(call);
        this.method = method;
        this.memory = memory;
        this.grpc = grpc;
    }

    /**
     * The method as its service declares it. The transport's descriptor differs: it always has a stream of requests.
     */
    @Override
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
        return method;
    }

    @Override
    public void sendMessage(Object message) {
        PieceSender earlier = pieces;
        if (earlier != null && earlier.defer(() -> sendMessage(message))) {
            return;
        }
        if (message instanceof LongAnswer answer) {
            grpc.framesOf(delegate()).ifPresentOrElse(frames -> sendInPieces(answer, frames), () -> sendWhole(answer));
            return;
        }
        int bytes = ((MessageLite) message).getSerializedSize();
        if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
            stream(message, bytes);
            return;
        }
        Status refusal = memory.holdAnswer(bytes);
        if (refusal == null) {
            super.sendMessage(message);
        } else {
            refuse(refusal);
        }
    }

    private void refuse(Status refusal) {
        close(refusal, new Metadata());
        refused = true;
    }

    /**
     * Sends a message of a stream, and charges it if the stream is not ready afterwards. gRPC only reports whether a
     * stream's unsent bytes are below its threshold, so the bytes below the threshold are not counted.
     */
    private void stream(Object message, int bytes) {
        super.sendMessage(message);
        if (!super.isReady()) {
            memory.holdMessage(bytes);
            // The stream may have become ready again before the bytes were counted.
            releaseIfSent();
        }
    }

    /**
     * Sends a long response as ordinary messages. If it is aborted, a unary call fails here; a streaming service tells
     * its client itself.
     */
    private void sendWhole(LongAnswer answer) {
        boolean isOnly = getMethodDescriptor().getType().serverSendsOneMessage();
        List<LongMessage> messages = answer.messages();
        long bytes = messages.stream().mapToLong(LongMessage::bytes).sum();
        String noRoom = memory.holdWhole(
                bytes, messages.stream().mapToLong(LongMessage::leaves).sum());
        if (noRoom != null) {
            answer.abort(noRoom);
        }
        List<Message> whole = answer.messages().stream().map(LongMessage::whole).toList();
        if (answer.failure() == null) {
            whole.forEach(super::sendMessage);
            if (!isOnly) {
                // The bytes are charged again, because the client may have read an earlier message meanwhile, which
                // releases all charges of the call.
                memory.sent();
                memory.holdMessage(bytes);
            }
            answer.sent();
        } else if (isOnly) {
            Status code = noRoom == null ? Status.UNAVAILABLE : Status.RESOURCE_EXHAUSTED;
            refuse(code.withDescription("mandate: " + answer.failure()));
        }
        if (!isOnly) {
            releaseIfSent();
        }
    }

    private void sendInPieces(LongAnswer answer, GrpcFrames frames) {
        memory.answered();
        Channel connection = Objects.requireNonNull(getAttributes().get(CallConnection.ATTRIBUTE));
        PieceSender sender = new PieceSender(answer, connection.alloc(), new Frames(frames));
        pieces = sender;
        sender.start();
    }

    private final class Frames implements PieceSender.Wire {
        private final GrpcFrames frames;

        Frames(GrpcFrames frames) {
            this.frames = frames;
        }

        @Override
        public boolean isReady() {
            releaseIfSent();
            return delegate().isReady() && memory.mayStream();
        }

        @Override
        public LongAnswer.Encoder encoder(ByteBuf piece) {
            return frames.encoder(piece);
        }

        @Override
        public void write(ByteBuf piece) {
            int bytes = piece.capacity();
            frames.write(piece);
            memory.holdPiece(bytes);
            releaseIfSent();
        }

        @Override
        public void fail(Status status) {
            delegate().close(status, new Metadata());
        }
    }

    /** The client has read what was sent. */
    void onReady() {
        PieceSender sender = pieces;
        if (sender != null || !getMethodDescriptor().getType().serverSendsOneMessage()) {
            releaseIfSent();
        }
        if (sender != null) {
            sender.resume();
        }
    }

    private void releaseIfSent() {
        if (super.isReady()) {
            memory.sent();
        }
    }

    @Override
    public boolean isReady() {
        PieceSender sender = pieces;
        return (sender == null || sender.isSent()) && super.isReady() && memory.mayStream();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        PieceSender sender = pieces;
        if (!refused && (sender == null || !sender.defer(() -> close(status, trailers)))) {
            memory.answered();
            super.close(status, trailers);
        }
    }
}

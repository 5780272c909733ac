package io.mandate.server.http.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.internal.AbstractServerStream;
import io.grpc.internal.WritableBuffer;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.Nullable;

/**
 * Writes a large gRPC message to the transport stream in pieces. It bypasses grpc-java's framer, which would buffer the
 * whole message. Ordering, flow control and cancellation remain gRPC's. {@link GrpcInternals} has checked that the
 * internal API it needs exists. Not thread-safe.
 */
final class GrpcFrames {
    private static final int BUFFER_BYTES = 8 << 10;

    private final AbstractServerStream stream;
    private final Constructor<? extends WritableBuffer> frame;

    GrpcFrames(AbstractServerStream stream, Constructor<? extends WritableBuffer> frame) {
        this.stream = stream;
        this.frame = frame;
    }

    /** Sends a piece, and releases it. */
    void write(ByteBuf piece) {
        int bytes = piece.readableBytes();
        try {
            stream.deliverFrame(frame.newInstance(piece), false, true, 0);
        } catch (ReflectiveOperationException failed) {
            piece.release();
            throw new IllegalStateException("gRPC has not taken a piece of an answer", failed);
        }
        stream.statsTraceContext().outboundUncompressedSize(bytes);
    }

    LongAnswer.Encoder encoder(ByteBuf piece) {
        CodedOutputStream out = CodedOutputStream.newInstance(new ByteBufOutputStream(piece), BUFFER_BYTES);
        return new LongAnswer.Encoder() {
            @Override
            public void open(@Nullable LongMessage parent, int index, LongMessage message) throws IOException {
                if (parent == null) {
                    stream.statsTraceContext().outboundMessage(index);
                    piece.writeByte(0).writeInt((int) message.bytes()); // not compressed
                } else {
                    out.writeTag(parent.field().getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
                    out.writeUInt64NoTag(message.bytes());
                }
                message.head().writeTo(out);
                out.flush();
            }

            @Override
            public void element(LongMessage parent, int index, Object element) throws IOException {
                if (element instanceof Message message) {
                    out.writeMessage(parent.field().getNumber(), message);
                } else {
                    out.writeBytes(parent.field().getNumber(), (ByteString) element);
                }
                out.flush();
            }

            @Override
            public void close(@Nullable LongMessage parent, LongMessage message) throws IOException {
                message.tail().writeTo(out);
                out.flush();
            }
        };
    }
}

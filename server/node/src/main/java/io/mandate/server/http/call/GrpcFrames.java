package io.mandate.server.http.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.ServerCall;
import io.grpc.internal.AbstractServerStream;
import io.grpc.internal.WritableBuffer;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages of a call in pieces, past grpc-java's framer. The framer copies a whole message into direct
 * buffers before it returns, whatever the client's window is, and gRPC has no API for a part of a message. So this
 * class hands the pieces to the stream as the framer would, which takes three members that are not public. Order, flow
 * control and cancellation stay gRPC's. Not thread-safe.
 */
final class GrpcFrames {
    private static final int BUFFER_BYTES = 8 << 10;

    private final AbstractServerStream stream;
    private final Constructor<? extends WritableBuffer> frame;

    /** Takes over a call of gRPC's own class, which has sent its headers. */
    GrpcFrames(ServerCall<?, ?> call) {
        try {
            stream = (AbstractServerStream) field(call, "stream").get(call);
            frame = opened(Class.forName("io.grpc.netty.NettyWritableBuffer")
                    .asSubclass(WritableBuffer.class)
                    .getDeclaredConstructor(ByteBuf.class));
            field(call, "messageSent").setBoolean(call, true);
        } catch (ReflectiveOperationException changed) {
            throw unsupported(changed);
        }
    }

    private static Field field(ServerCall<?, ?> call, String name) throws NoSuchFieldException {
        return opened(call.getClass().getDeclaredField(name));
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }

    private static IllegalStateException unsupported(ReflectiveOperationException cause) {
        return new IllegalStateException(
                "long answers need the version of grpc-java that Mandate was built with", cause);
    }

    /** Sends a piece, and releases it. */
    void write(ByteBuf piece) {
        int bytes = piece.readableBytes();
        try {
            stream.deliverFrame(frame.newInstance(piece), false, true, 0);
        } catch (ReflectiveOperationException changed) {
            piece.release();
            throw unsupported(changed);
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

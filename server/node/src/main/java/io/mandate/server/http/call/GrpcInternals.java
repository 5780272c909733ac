package io.mandate.server.http.call;

import io.grpc.ForwardingServerCall;
import io.grpc.ServerCall;
import io.grpc.internal.AbstractServerStream;
import io.grpc.internal.StatsTraceContext;
import io.grpc.internal.WritableBuffer;
import io.mandate.server.meter.Quoted;
import io.netty.buffer.ByteBuf;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reaches the stream below a call, through members of grpc-java that are not public. gRPC has no API for a part of a
 * message, and its framer copies a whole one into direct buffers, whatever the client's window is. The members are
 * looked up when a port starts. Without them, long answers are sent whole. Thread-safe.
 */
final class GrpcInternals {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcInternals.class);

    private final AtomicBoolean warned = new AtomicBoolean();
    private final @Nullable Members members;

    GrpcInternals() {
        Members found = null;
        try {
            found = new Members();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError otherVersion) {
            warn(otherVersion);
        }
        members = found;
    }

    /** Takes over a call that has sent its headers. Empty if its stream is out of reach. */
    Optional<GrpcFrames> framesOf(ServerCall<?, ?> call) {
        try {
            return members == null ? Optional.empty() : Optional.of(members.framesOf(call));
        } catch (ReflectiveOperationException | ClassCastException unknownWrapper) {
            warn(unknownWrapper);
            return Optional.empty();
        }
    }

    private void warn(Throwable cause) {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "long-answers-whole cause={} consequence=\"answers over gRPC above a quarter of the memory are"
                            + " refused\" remedy=\"use Mandate's version of grpc-java, or keep Java agents off gRPC\"",
                    Quoted.of(cause));
        }
    }

    /**
     * The reflected members of grpc-java. It is a separate class, so that {@link GrpcInternals} can be linked even if
     * gRPC's internal types are missing.
     */
    private static final class Members {
        private final Class<?> ownCall = Class.forName("io.grpc.internal.ServerCallImpl");
        private final Field stream = opened(ownCall.getDeclaredField("stream"));
        private final Field messageSent = opened(ownCall.getDeclaredField("messageSent"));
        private final Method delegate = opened(ForwardingServerCall.class.getDeclaredMethod("delegate"));
        private final Constructor<? extends WritableBuffer> frame =
                opened(Class.forName("io.grpc.netty.NettyWritableBuffer")
                        .asSubclass(WritableBuffer.class)
                        .getDeclaredConstructor(ByteBuf.class));

        /**
         * Looks up the members. It also checks the internal methods that are called without reflection, whose absence
         * would otherwise be noticed only in the middle of an answer.
         */
        @SuppressWarnings("ReturnValueIgnored")
        Members() throws ReflectiveOperationException {
            AbstractServerStream.class.getMethod(
                    "deliverFrame", WritableBuffer.class, boolean.class, boolean.class, int.class);
            AbstractServerStream.class.getMethod("statsTraceContext");
            StatsTraceContext.class.getMethod("outboundMessage", int.class);
            StatsTraceContext.class.getMethod("outboundUncompressedSize", long.class);
        }

        private static <T extends AccessibleObject> T opened(T member) {
            member.setAccessible(true);
            return member;
        }

        /**
         * Takes over the stream below a call. It first unwraps the call, because a Java agent may have added
         * interceptors to the server, which wrap gRPC's own call.
         */
        GrpcFrames framesOf(ServerCall<?, ?> outermost) throws ReflectiveOperationException {
            Object call = outermost;
            while (call instanceof ForwardingServerCall) {
                call = delegate.invoke(call);
            }
            AbstractServerStream below = (AbstractServerStream) stream.get(ownCall.cast(call));
            messageSent.setBoolean(call, true);
            return new GrpcFrames(below, frame);
        }
    }
}

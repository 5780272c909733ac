package io.mandate.server.http.call;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** A call over gRPC whose answers are counted until its client has read them. As thread-safe as any call. */
final class CountedCall extends SimpleForwardingServerCall<Object, Object> {

    private final CallMemory memory;
    private boolean refused;

    CountedCall(ServerCall<Object, Object> call, CallMemory memory) {
        super(call);
        this.memory = memory;
    }

    @Override
    public void sendMessage(Object message) {
        int bytes = ((MessageLite) message).getSerializedSize();
        if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
            stream(message, bytes);
            return;
        }
        Status refusal = memory.holdAnswer(bytes);
        if (refusal == null) {
            super.sendMessage(message);
        } else {
            close(refusal, new Metadata());
            refused = true;
        }
    }

    /** gRPC tells only whether a stream has less unsent than its threshold, so what is below that is not counted. */
    private void stream(Object message, int bytes) {
        super.sendMessage(message);
        if (!super.isReady()) {
            memory.holdMessage(bytes);
            // It may have become ready before the bytes were counted.
            releaseIfSent();
        }
    }

    void releaseIfSent() {
        if (super.isReady()) {
            memory.sent();
        }
    }

    @Override
    public boolean isReady() {
        return super.isReady() && memory.mayStream();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!refused) {
            memory.answered();
            super.close(status, trailers);
        }
    }
}

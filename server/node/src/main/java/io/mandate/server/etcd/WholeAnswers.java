package io.mandate.server.etcd;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.Refusals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link LongAnswer}, which the network port would encode piece by piece, into ordinary protobuf messages
 * for in-process callers. The messages share keys and values with the store, but their objects take heap, so a response
 * with too many entries is refused. Refusals are counted as on the client port.
 */
record WholeAnswers(MemoryBudget memory, Refusals refusals) implements ServerInterceptor {
    /** The estimated heap for one lease or key in a response of the Lease service. */
    private static final int LEASE_ENTRY_BYTES = 64;

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata metadata, ServerCallHandler<ReqT, RespT> next) {
        return next.startCall(new WholeCall<>(call), metadata);
    }

    private final class WholeCall<ReqT, RespT> extends SimpleForwardingServerCall<ReqT, RespT> {
        private @Nullable Status unanswered;

        WholeCall(ServerCall<ReqT, RespT> call) {
            super(call);
        }

        @Override
        public void sendMessage(RespT message) {
            if (message instanceof LongAnswer answer) {
                Status status = sendWhole(answer);
                // Only a unary call is failed here. A streaming service sees that the answer was aborted, and tells its
                // client itself.
                unanswered = status.isOk() || !getMethodDescriptor().getType().serverSendsOneMessage() ? null : status;
            } else {
                super.sendMessage(message);
            }
        }

        @SuppressWarnings("unchecked") // a long answer consists of the method's responses
        private Status sendWhole(LongAnswer answer) {
            List<LongMessage> messages = answer.messages();
            long leaves = messages.stream().mapToLong(LongMessage::leaves).sum();
            boolean isOfLeases =
                    LeaseGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName());
            long leavesMax =
                    memory.bytes(Share.ANSWERS) / (isOfLeases ? LEASE_ENTRY_BYTES : AnswerSize.KEY_VALUE_BYTES);
            if (leaves > leavesMax) {
                String reason = "the answer would be larger than " + leavesMax + " entries, the most for a caller in"
                        + " the node's JVM: read in pages (limit), use the client port, or a larger heap";
                answer.abort(reason);
                return Status.RESOURCE_EXHAUSTED.withDescription("mandate: " + reason);
            }
            List<Message> whole = messages.stream().map(LongMessage::whole).toList();
            if (answer.failure() != null) {
                return Status.UNAVAILABLE.withDescription("mandate: " + answer.failure());
            }
            whole.forEach(each -> super.sendMessage((RespT) each));
            answer.sent();
            return Status.OK;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            Status end = unanswered == null ? status : unanswered;
            if (!end.isOk()) {
                refusals.addIfOverLimit(end.getCode() == Status.Code.RESOURCE_EXHAUSTED, end.getDescription(), null);
            }
            super.close(end, trailers);
        }
    }
}

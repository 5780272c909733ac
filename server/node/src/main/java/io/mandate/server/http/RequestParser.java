package io.mandate.server.http;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.server.meter.Refusals;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses the requests of one method, which come before anybody is known. An empty field has two bytes on the wire and
 * takes fifty times as many in memory, so fields are counted first. And a request is served when it has come, as in
 * etcd: gRPC would keep it until its client ends the stream. Thread-safe.
 */
final class RequestParser implements MethodDescriptor.Marshaller<Object>, ServerCallHandler<Object, Object> {
    /** 131,072 fields by default: a transaction of some 10,000 compare-and-swaps. */
    static final int MESSAGE_BYTES_PER_FIELD = 16;

    /** Protobuf's own limit. */
    private static final int DEPTH_MAX = 100;

    private final ServerMethodDefinition<Object, Object> method;
    private final int fieldsMax;
    private final Refusals refusals;

    @SuppressWarnings("unchecked") // the handler gets only what its own marshaller has made
    private RequestParser(ServerMethodDefinition<?, ?> method, int messageBytesMax, Refusals refusals) {
        this.method = (ServerMethodDefinition<Object, Object>) method;
        this.fieldsMax = messageBytesMax / MESSAGE_BYTES_PER_FIELD;
        this.refusals = refusals;
    }

    static ServerServiceDefinition before(ServerServiceDefinition service, int messageBytesMax, Refusals refusals) {
        ServerServiceDefinition.Builder builder =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            RequestParser parser = new RequestParser(method, messageBytesMax, refusals);
            builder.addMethod(
                    parser.method.getMethodDescriptor().toBuilder()
                            .setRequestMarshaller(parser)
                            .build(),
                    parser);
        }
        return builder.build();
    }

    static Status tooManyFields(int fieldsMax) {
        return Status.INVALID_ARGUMENT.withDescription(
                "mandate: the request has more than " + fieldsMax + " fields: divide it, or raise --max-request-bytes");
    }

    /** The request, or the status of its refusal: gRPC would log an exception with its stack trace, each time. */
    @Override
    public Object parse(InputStream stream) {
        MethodDescriptor<Object, Object> descriptor = method.getMethodDescriptor();
        try {
            if (stream.available() <= 2 * fieldsMax) {
                return descriptor.parseRequest(stream);
            }
            byte[] bytes = stream.readAllBytes();
            Message empty = (Message) descriptor.parseRequest(InputStream.nullInputStream());
            return fields(CodedInputStream.newInstance(bytes), empty.getDescriptorForType(), 0) > fieldsMax
                    ? tooManyFields(fieldsMax)
                    : empty.getParserForType().parseFrom(bytes);
        } catch (IOException | StatusRuntimeException malformed) {
            return Status.INTERNAL.withDescription("grpc: error unmarshalling request");
        }
    }

    private int fields(CodedInputStream in, Descriptor type, int depth) throws IOException {
        int fields = 0;
        for (int tag = in.readTag(); tag != 0 && fields <= fieldsMax; tag = in.readTag()) {
            fields++;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            if (depth > DEPTH_MAX || wireType == WireFormat.WIRETYPE_START_GROUP) {
                throw new IOException("nested too deeply, or in a group");
            }
            if (field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE
                    && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outer = in.pushLimit(in.readRawVarint32());
                fields += fields(in, field.getMessageType(), depth + 1);
                in.skipRawBytes(in.getBytesUntilLimit());
                in.popLimit(outer);
            } else {
                in.skipField(tag);
            }
        }
        return fields;
    }

    @Override
    public InputStream stream(Object request) {
        return method.getMethodDescriptor().streamRequest(request);
    }

    @Override
    public ServerCall.Listener<Object> startCall(ServerCall<Object, Object> call, Metadata metadata) {
        return new SimpleForwardingServerCallListener<>(
                method.getServerCallHandler().startCall(call, metadata)) {
            private boolean complete;

            @Override
            public void onMessage(Object request) {
                if (complete) {
                    return;
                }
                if (request instanceof Status refusal) {
                    complete = true;
                    refusals.add(
                            Refusals.Kind.MALFORMED,
                            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                            refusal.getDescription());
                    super.onCancel(); // the service sends nothing more
                    closeUnlessClosed(call, refusal);
                    return;
                }
                super.onMessage(request);
                if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                    onHalfClose();
                }
            }

            @Override
            public void onHalfClose() {
                if (!complete) {
                    complete = true;
                    super.onHalfClose();
                }
            }
        };
    }

    private static void closeUnlessClosed(ServerCall<?, ?> call, Status status) {
        try {
            call.close(status, new Metadata());
        } catch (IllegalStateException closed) {
            // a stream has failed for another reason at the same moment
        }
    }
}

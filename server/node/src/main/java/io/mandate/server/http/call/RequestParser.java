package io.mandate.server.http.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.Context;
import io.grpc.Detachable;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.mandate.keyspace.api.RequestRules;
import io.mandate.server.meter.Refusals;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the requests of one gRPC method within memory limits, and passes them to the service. Thread-safe.
 *
 * <p>Parsing precedes authentication, so the input is untrusted. An empty field takes two bytes on the wire and about a
 * hundred in memory, so the fields of a large request are counted before it is parsed. As in etcd, a unary request is
 * served as soon as it arrives; grpc-java would hold it until the client half-closes the stream.
 */
public final class RequestParser implements MethodDescriptor.Marshaller<Object>, ServerCallHandler<Object, Object> {
    /**
     * A request may have one field for each this many bytes of the message size limit. By default that is 131,072
     * fields, enough for a transaction of some 10,000 compare-and-swaps.
     */
    public static final int MESSAGE_BYTES_PER_FIELD = 16;

    /** Each level of a transaction is two messages. */
    public static final int DEPTH_MAX = 2 * RequestRules.TXN_DEPTH_MAX;

    /**
     * The multiple of a request's size that is reserved: it is on the heap as a message, as a command, and in its log
     * entry.
     */
    private static final int REQUEST_COPIES = 3;

    /** The estimated heap for the objects of one field, in the message and in the command together. */
    private static final int FIELD_BYTES = 100;

    /** gRPC's default threshold: a stream is ready while it has fewer unsent bytes than this. */
    private static final int THRESHOLD_BYTES = 32 << 10;

    private static final int SMALL_THRESHOLD_BYTES = 2 << 10;

    private static final Status MALFORMED = Status.INTERNAL.withDescription("grpc: error unmarshalling request");
    private static final Status TOO_DEEP = Status.INVALID_ARGUMENT.withDescription(
            "mandate: the request nests more than " + RequestRules.TXN_DEPTH_MAX + " transactions: flatten it");

    private static final ServerCall.Listener<Object> NOBODY = new ServerCall.Listener<>() {};

    /** A request in the buffers in which it has arrived. */
    private record Unparsed(InputStream buffers, int bytes) {
        void discard() {
            try {
                buffers.close();
            } catch (IOException impossible) {
                throw new AssertionError("buffers in memory cannot fail", impossible);
            }
        }
    }

    private final ServerMethodDefinition<Object, Object> method;
    private final Descriptor requestType;
    private final MethodDescriptor.Marshaller<Message> smallRequests;
    private final int fieldsMax;
    private final PortMemory port;

    @SuppressWarnings("unchecked") // the handler gets only what its own marshaller has made
    private RequestParser(ServerMethodDefinition<?, ?> method, int messageBytesMax, PortMemory port) {
        this.method = (ServerMethodDefinition<Object, Object>) method;
        this.fieldsMax = messageBytesMax / MESSAGE_BYTES_PER_FIELD;
        this.port = port;
        // Protobuf builds all descriptors at the first use of one, which must not stall the event loop and its leases.
        this.requestType = prototype().getDescriptorForType();
        this.smallRequests = ProtoUtils.marshallerWithRecursionLimit(prototype(), DEPTH_MAX);
    }

    public static ServerServiceDefinition before(
            ServerServiceDefinition service, int messageBytesMax, PortMemory port) {
        ServerServiceDefinition.Builder builder =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            RequestParser parser = new RequestParser(method, messageBytesMax, port);
            builder.addMethod(
                    parser.method.getMethodDescriptor().toBuilder()
                            .setRequestMarshaller(parser)
                            .setType(withStreamOfRequests(method.getMethodDescriptor()))
                            .build(),
                    parser);
        }
        return builder.build();
    }

    /**
     * The method type to declare to the transport, which always has a stream of requests, because grpc-java passes the
     * messages of a stream on at once. From 1.85 on, it holds the request of any other method until the client
     * half-closes, and no limit would count that memory. The service still sees the method's real type.
     */
    private static MethodDescriptor.MethodType withStreamOfRequests(MethodDescriptor<?, ?> method) {
        return method.getType().serverSendsOneMessage()
                ? MethodDescriptor.MethodType.CLIENT_STREAMING
                : MethodDescriptor.MethodType.BIDI_STREAMING;
    }

    public static Status tooManyFields(int fieldsMax) {
        return Status.INVALID_ARGUMENT.withDescription(
                "mandate: the request has more than " + fieldsMax + " fields: divide it, or raise --max-request-bytes");
    }

    /**
     * Returns the parsed request, an {@code Unparsed} one if it must first be admitted, or the {@link Status} of its
     * refusal. It does not throw, because gRPC would log a stack trace each time.
     */
    @Override
    public Object parse(InputStream stream) {
        MethodDescriptor<Object, Object> descriptor = method.getMethodDescriptor();
        try {
            int bytes = stream.available();
            if (bytes <= CallMemory.SMALL_REQUEST_BYTES && bytes <= 2 * fieldsMax) {
                return smallRequests.parse(stream);
            }
            return descriptor.getType().clientSendsOneMessage() && stream instanceof Detachable buffers
                    ? new Unparsed(buffers.detach(), bytes)
                    : parseCounting(stream, bytes, fields -> {});
        } catch (IOException | StatusRuntimeException malformed) {
            return MALFORMED;
        }
    }

    private Object parseCounting(InputStream stream, int length, IntConsumer counted) throws IOException {
        byte[] bytes = new byte[length];
        stream.readNBytes(bytes, 0, length);
        int fields;
        try {
            fields = fields(CodedInputStream.newInstance(bytes), requestType, 0);
        } catch (StatusException refused) {
            return refused.getStatus();
        }
        counted.accept(fields);
        if (fields > fieldsMax) {
            return tooManyFields(fieldsMax);
        }
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        in.setRecursionLimit(DEPTH_MAX);
        // A single request shares its values with the input, so a large value is not copied. The messages of a stream
        // are copied, because a small part of one may be kept for long, and would retain the whole input.
        in.enableAliasing(method.getMethodDescriptor().getType().clientSendsOneMessage());
        Message request = prototype().getParserForType().parseFrom(in);
        in.checkLastTagWas(0);
        return request;
    }

    private Message prototype() {
        return (Message) Objects.requireNonNull(((MethodDescriptor.PrototypeMarshaller<?>)
                        method.getMethodDescriptor().getRequestMarshaller())
                .getMessagePrototype());
    }

    private int fields(CodedInputStream in, Descriptor type, int depth) throws IOException, StatusException {
        if (depth > DEPTH_MAX) {
            throw TOO_DEEP.asException();
        }
        int fields = 0;
        for (int tag = in.readTag(); tag != 0 && fields <= fieldsMax; tag = in.readTag()) {
            fields++;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                throw new IOException("in a group");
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
        Requests requests = new Requests(call);
        requests.start(metadata);
        return requests;
    }

    /** Passes the requests of one call to its service. Runs on the connection's loop. */
    private final class Requests extends ServerCall.Listener<Object> {
        private final Context context = Context.current();
        private final CallMemory memory;
        private final CountedCall call;
        private ServerCall.Listener<Object> service = NOBODY;
        private @Nullable Unparsed waiting;
        private boolean complete;

        Requests(ServerCall<Object, Object> transport) {
            this.memory = new CallMemory(
                    port,
                    method.getMethodDescriptor(),
                    Objects.requireNonNull(transport.getAttributes().get(CallConnection.ATTRIBUTE)),
                    () -> context.run(this::onReady));
            this.call = new CountedCall(transport, method.getMethodDescriptor(), memory, port.grpc());
        }

        void start(Metadata metadata) {
            Status refusal = memory.begin();
            if (refusal != null) {
                call.close(refusal, new Metadata());
                return;
            }
            if (!call.getMethodDescriptor().getType().serverSendsOneMessage() && hasManyStreams()) {
                call.setOnReadyThreshold(SMALL_THRESHOLD_BYTES);
            }
            try {
                service = method.getServerCallHandler().startCall(call, metadata);
            } catch (RuntimeException | Error failed) {
                memory.end();
                throw failed;
            }
        }

        @Override
        public void onMessage(Object request) {
            if (!(request instanceof Unparsed unparsed)) {
                deliver(request);
            } else if (complete || waiting != null) {
                unparsed.discard();
            } else {
                waiting = unparsed;
                memory.admit(unparsed.bytes, (long) REQUEST_COPIES * unparsed.bytes, this::admitted);
            }
        }

        private void admitted(Status decision) {
            Unparsed unparsed = Objects.requireNonNull(waiting);
            Object request = decision.isOk() ? parsed(unparsed) : decision;
            discardWaiting();
            try {
                context.run(() -> deliver(request));
            } catch (RuntimeException failed) {
                // The call is closed here: a request that has waited is not delivered by gRPC, which would otherwise
                // catch the exception.
                closeUnlessClosed(call, Status.fromThrowable(failed));
                throw failed;
            }
        }

        private Object parsed(Unparsed unparsed) {
            try {
                return parseCounting(
                        unparsed.buffers, unparsed.bytes, fields -> memory.grow((long) FIELD_BYTES * fields));
            } catch (IOException malformed) {
                return MALFORMED;
            }
        }

        private void deliver(Object request) {
            if (complete || waiting != null) {
                return;
            }
            if (request instanceof Status refusal) {
                refuse(refusal);
                return;
            }
            service.onMessage(request);
            if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                onHalfClose();
            }
        }

        private void refuse(Status refusal) {
            complete = true;
            if (refusal.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                port.refusals()
                        .add(
                                Refusals.Kind.MALFORMED,
                                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                                refusal.getDescription());
            }
            service.onCancel(); // the service sends nothing more
            closeUnlessClosed(call, refusal);
        }

        @Override
        public void onHalfClose() {
            if (!complete && waiting == null) {
                complete = true;
                service.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            call.onReady();
            service.onReady();
        }

        @Override
        public void onCancel() {
            end().onCancel();
        }

        @Override
        public void onComplete() {
            end().onComplete();
        }

        /**
         * Releases the call's memory, and detaches the service's listener. Returns that listener, so that the caller
         * can pass it the final event.
         */
        private ServerCall.Listener<Object> end() {
            memory.end();
            discardWaiting();
            ServerCall.Listener<Object> last = service;
            service = NOBODY;
            return last;
        }

        private void discardWaiting() {
            if (waiting != null) {
                waiting.discard();
                waiting = null;
            }
        }
    }

    /**
     * Whether so many streams are open that gRPC's own send buffers, which are not accounted, could take half of the
     * memory for unsent responses.
     */
    private boolean hasManyStreams() {
        long streams = port.streams().usedBytes() / CallMemory.CALL_BYTES;
        return streams * THRESHOLD_BYTES > port.unsent().bytesMax() / 2;
    }

    private static void closeUnlessClosed(ServerCall<?, ?> call, Status status) {
        try {
            call.close(status, new Metadata());
        } catch (IllegalStateException closed) {
            // a stream has failed for another reason at the same moment
        }
    }
}

package io.mandate.server.http.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.mandate.server.http.call.CallMemory;
import io.mandate.server.http.call.PieceSender;
import io.mandate.server.http.call.PortMemory;
import io.mandate.server.http.pages.HttpExchange;
import io.mandate.server.memory.LongAnswer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call over HTTP/1.1, as its service sees it. A stream has a line for each message, in a chunk of its own, and is
 * sent only as fast as the client reads. The service may call from any thread; all else runs on the connection's loop.
 */
public final class GatewayCall extends ServerCall<Message, Object> {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);

    /**
     * The multiple of a body's size that is reserved: it is on the heap as text, as a tree, as a message, as a command
     * and in its log entry.
     */
    private static final int BODY_COPIES = 5;

    /**
     * A body may be as large as the heap divided by this. The parser holds up to three copies of a string, each in a
     * single array, and together they may take a quarter of the heap.
     */
    private static final int BODIES_PER_HEAP = 12;

    /**
     * A body up to this size is accepted however small the heap is. It holds the largest request of the default
     * settings.
     */
    private static final int BODY_BYTES_ALWAYS = 4 << 20;

    /** The estimated heap for the objects of one field, in all forms of the request together. */
    private static final int FIELD_BYTES = 150;

    /** The initial size of a response's buffer beyond its data, for the header and the names of a few fields. */
    private static final int TEXT_BYTES_MIN = 512;

    /** Unsent text above which a stream is not ready. */
    private static final int UNSENT_BYTES_MAX = 64 << 10;

    private final MethodDescriptor<Message, Object> method;
    private final Attributes attributes;
    private final HttpExchange exchange;
    private final ServerStreamTracer tracer;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final CallMemory memory;
    private final long bodyBytesMax;
    private @Nullable ByteBuf waitingBody;
    private Listener<Message> listener = new Listener<>() {};
    private final Deque<Message> requests = new ArrayDeque<>(1);
    private ByteBuf onlyResponse = Unpooled.EMPTY_BUFFER;
    private boolean halfClosed;
    private boolean ended;
    private volatile boolean cancelled;

    /** The sender of the last long answer. Most calls have none. */
    private volatile @Nullable PieceSender pieces;

    GatewayCall(
            MethodDescriptor<Message, Object> method,
            Attributes attributes,
            HttpExchange exchange,
            ServerStreamTracer tracer,
            PortMemory port) {
        this.method = method;
        this.attributes = attributes;
        this.exchange = exchange;
        this.tracer = tracer;
        this.memory = new CallMemory(port, method, exchange.channel(), () -> run(this::onReady));
        this.bodyBytesMax = Math.max(BODY_BYTES_ALWAYS, port.budget().heapBytes() / BODIES_PER_HEAP);
    }

    /** Tells a tracer whose call it traces, as gRPC does. */
    private final class Info extends ServerStreamTracer.ServerCallInfo<Message, Object> {
        @Override
        public MethodDescriptor<Message, Object> getMethodDescriptor() {
            return method;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public @Nullable String getAuthority() {
            return null;
        }
    }

    /** Passes the body on when there is room for it on the heap, or else ends the call. */
    void admit(ByteBuf body, Consumer<ByteBuf> admitted) {
        tracer.serverCallStarted(new Info());
        Status refusal = memory.begin();
        int bytes = body.readableBytes();
        if (refusal != null) {
            close(refusal, new Metadata());
        } else if (bytes > bodyBytesMax) {
            close(
                    Status.RESOURCE_EXHAUSTED.withDescription("mandate: a request in JSON may have " + bodyBytesMax
                            + " bytes with this node's heap, not " + bytes + ": use gRPC, or a larger heap"),
                    new Metadata());
        } else if (bytes <= CallMemory.SMALL_REQUEST_BYTES) {
            admitted.accept(body);
        } else {
            waitingBody = body.retain();
            memory.admit(bytes, (long) BODY_COPIES * bytes, decision -> {
                if (decision.isOk()) {
                    memory.grow((long) FIELD_BYTES * GatewayJson.fields(body));
                    admitted.accept(body);
                } else {
                    close(decision, new Metadata());
                }
                releaseBody();
            });
        }
    }

    private void releaseBody() {
        if (waitingBody != null) {
            waitingBody.release();
            waitingBody = null;
        }
    }

    void start(ServerCallHandler<Message, Object> handler, Metadata metadata, List<Message> all) {
        run(() -> {
            requests.addAll(all);
            listener = handler.startCall(this, metadata);
            listener.onReady();
        });
    }

    /**
     * Releases the call's memory and buffers, when the connection has closed or the whole response has been written.
     */
    public void release() {
        memory.end();
        releaseBody();
        onlyResponse.release();
        onlyResponse = Unpooled.EMPTY_BUFFER;
    }

    /** Cancels the call, because the connection has closed. */
    public void cancel() {
        run(() -> {
            cancelled = true;
            end(Status.CANCELLED, listener::onCancel);
        });
    }

    private void later(Runnable step) {
        try {
            exchange.channel().eventLoop().execute(() -> run(step));
        } catch (RejectedExecutionException stopping) {
            // the connection has closed with its loop
        }
    }

    private void run(Runnable step) {
        try {
            if (!ended) {
                context.run(step);
            }
        } catch (RuntimeException | OutOfMemoryError failed) {
            LOG.error("gateway-call-failed method={}", method.getFullMethodName(), failed);
            exchange.channel().close();
        }
    }

    @Override
    public void request(int count) {
        later(() -> {
            for (int i = 0; i < count && !requests.isEmpty(); i++) {
                listener.onMessage(requests.remove());
            }
            if (requests.isEmpty() && !halfClosed) {
                halfClosed = true;
                listener.onHalfClose();
            }
        });
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object response) {
        PieceSender earlier = pieces;
        if (earlier != null && earlier.defer(() -> sendMessage(response))) {
            return;
        }
        if (response instanceof LongAnswer answer) {
            memory.answered();
            PieceSender sender = new PieceSender(answer, exchange.channel().alloc(), new Chunks());
            pieces = sender;
            sender.start();
            return;
        }
        Message message = (Message) response;
        ByteBuf text = exchange.channel().alloc().ioBuffer(message.getSerializedSize() / 3 * 4 + TEXT_BYTES_MIN);
        if (method.getType().serverSendsOneMessage()) {
            GatewayJson.print(message, text);
            answer(text);
        } else {
            text.writeCharSequence(JsonPieces.LINE_START, StandardCharsets.US_ASCII);
            GatewayJson.print(message, text);
            text.writeCharSequence(JsonPieces.LINE_END, StandardCharsets.US_ASCII);
            memory.holdMessage(text.capacity());
            stream(text);
        }
    }

    private void answer(ByteBuf text) {
        Status refusal = memory.holdAnswer(text.capacity());
        if (refusal == null) {
            later(text, () -> onlyResponse = text.retain());
        } else {
            text.release();
            close(refusal, Listener::onCancel);
        }
    }

    private void stream(ByteBuf line) {
        int bytes = line.capacity();
        unsentBytes.addAndGet(bytes);
        later(
                line,
                () -> exchange.sendChunk(200, line.retain()).addListener(sent -> {
                    long before = unsentBytes.getAndAdd(-bytes);
                    memory.sent(bytes);
                    if (before >= UNSENT_BYTES_MAX && before - bytes < UNSENT_BYTES_MAX) {
                        later(this::onReady);
                    }
                }));
    }

    private void onReady() {
        PieceSender sender = pieces;
        if (sender != null) {
            sender.resume();
        }
        listener.onReady();
    }

    private boolean isClientReady() {
        return unsentBytes.get() < UNSENT_BYTES_MAX && memory.mayStream();
    }

    /** Sends each piece of a long answer as a chunk. */
    private final class Chunks implements PieceSender.Wire {
        private volatile boolean hasBegun;

        @Override
        public boolean isReady() {
            return isClientReady();
        }

        @Override
        public LongAnswer.Encoder encoder(ByteBuf piece) {
            return new JsonPieces(piece, !method.getType().serverSendsOneMessage());
        }

        @Override
        public void write(ByteBuf piece) {
            hasBegun = true;
            memory.holdPiece(piece.capacity());
            stream(piece);
        }

        /**
         * Fails the call. If part of the JSON has been sent, closing the connection is the only way to tell the client.
         */
        @Override
        public void fail(Status status) {
            if (hasBegun) {
                later(() -> {
                    end(status, listener::onCancel);
                    exchange.channel().close();
                });
            } else {
                close(status, Listener::onCancel);
            }
        }
    }

    /** Releases the buffer after the step, also if the call has ended and the step does not run. */
    private void later(ByteBuf buffer, Runnable step) {
        try {
            exchange.channel().eventLoop().execute(() -> {
                run(step);
                buffer.release();
            });
        } catch (RejectedExecutionException stopping) {
            buffer.release();
        }
    }

    @Override
    public boolean isReady() {
        PieceSender sender = pieces;
        return (sender == null || sender.isSent()) && isClientReady();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        PieceSender sender = pieces;
        if (sender == null || !sender.defer(() -> close(status, trailers))) {
            close(status, Listener::onComplete);
        }
    }

    private void close(Status status, Consumer<Listener<Message>> notification) {
        later(() -> {
            end(status, () -> notification.accept(listener));
            if (method.getType().serverSendsOneMessage()) {
                if (status.isOk() && pieces != null) {
                    exchange.endChunks();
                } else if (status.isOk()) {
                    exchange.sendJson(onlyResponse.retain());
                } else {
                    exchange.send(GatewayJson.error(status));
                }
            } else {
                String last = status.isOk() ? "" : GatewayJson.errorLine(status);
                exchange.sendChunk(GatewayJson.httpStatus(status), HttpExchange.bytes(last));
                exchange.endChunks();
            }
        });
    }

    private void end(Status status, Runnable notification) {
        ended = true;
        memory.answered();
        tracer.streamClosed(status);
        context.close();
        notification.run();
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Message, Object> getMethodDescriptor() {
        return method;
    }
}

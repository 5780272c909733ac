package io.mandate.server.http;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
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
final class GatewayCall extends ServerCall<Message, Message> {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);

    /** A body is on the heap as text, as a tree, as a message, as a command and in its log entry. */
    private static final int BODY_COPIES = 5;

    /** The objects of a field in all those forms. */
    private static final int FIELD_BYTES = 150;

    /** Unsent text is on the heap at first, and the heap has less room for it than the direct memory. */
    private static final int UNSENT_WEIGHT = 4;

    /** Unsent text above which a stream is not ready. */
    private static final int UNSENT_CHARS_MAX = 64 << 10;

    private final MethodDescriptor<Message, Message> method;
    private final Attributes attributes;
    private final HttpExchange exchange;
    private final ServerStreamTracer tracer;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final AtomicLong unsentChars = new AtomicLong();
    private final CallMemory memory;
    private final long responseBytesMax;
    private @Nullable ByteBuf waitingBody;
    private Listener<Message> listener = new Listener<>() {};
    private final Deque<Message> requests = new ArrayDeque<>(1);
    private String onlyResponse = "";
    private boolean halfClosed;
    private boolean ended;
    private volatile boolean cancelled;

    GatewayCall(
            MethodDescriptor<Message, Message> method,
            Attributes attributes,
            HttpExchange exchange,
            ServerStreamTracer tracer,
            PortMemory port) {
        this.method = method;
        this.attributes = attributes;
        this.exchange = exchange;
        this.tracer = tracer;
        this.memory = new CallMemory(port, method, exchange.channel(), () -> run(() -> listener.onReady()));
        // The text of a response is copied several times while it is printed.
        this.responseBytesMax = port.budget().answerBytesMax() * 2 / 5;
    }

    /** Passes the text of the body on when there is room for it on the heap, or else ends the call. */
    void admit(ByteBuf body, Consumer<String> admitted) {
        Status refusal = memory.begin();
        int bytes = body.readableBytes();
        if (refusal != null) {
            close(refusal, new Metadata());
        } else if (bytes <= CallMemory.SMALL_REQUEST_BYTES) {
            admitted.accept(body.toString(StandardCharsets.UTF_8));
        } else {
            waitingBody = body.retain();
            memory.admit(bytes, (long) BODY_COPIES * bytes, decision -> {
                if (decision.isOk()) {
                    String text = body.toString(StandardCharsets.UTF_8);
                    memory.grow(FIELD_BYTES * GatewayJson.fields(text));
                    admitted.accept(text);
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

    void start(ServerCallHandler<Message, Message> handler, Metadata metadata, List<Message> all) {
        run(() -> {
            requests.addAll(all);
            listener = handler.startCall(this, metadata);
            listener.onReady();
        });
    }

    /** The connection has closed, or the whole response has been written. */
    void release() {
        memory.end();
        releaseBody();
    }

    /** The connection has closed. */
    void cancel() {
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
    public void sendMessage(Message message) {
        if (message.getSerializedSize() > responseBytesMax) {
            close(
                    Status.RESOURCE_EXHAUSTED.withDescription("mandate: a response in JSON may have "
                            + responseBytesMax + " bytes of data: set a limit, or use gRPC"),
                    Listener::onCancel);
            return;
        }
        String json = GatewayJson.print(message);
        if (method.getType().serverSendsOneMessage()) {
            Status refusal = memory.holdAnswer((long) UNSENT_WEIGHT * json.length());
            if (refusal == null) {
                later(() -> onlyResponse = json);
            } else {
                close(refusal, Listener::onCancel);
            }
            return;
        }
        String line = "{\"result\":" + json + "}\n";
        int chars = line.length();
        unsentChars.addAndGet(chars);
        memory.holdMessage((long) UNSENT_WEIGHT * chars);
        later(() -> exchange.sendChunk(200, line).addListener(sent -> {
            long before = unsentChars.getAndAdd(-chars);
            memory.sent((long) UNSENT_WEIGHT * chars);
            if (before >= UNSENT_CHARS_MAX && before - chars < UNSENT_CHARS_MAX) {
                later(listener::onReady);
            }
        }));
    }

    @Override
    public boolean isReady() {
        return unsentChars.get() < UNSENT_CHARS_MAX && memory.mayStream();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        close(status, Listener::onComplete);
    }

    private void close(Status status, Consumer<Listener<Message>> notification) {
        later(() -> {
            end(status, () -> notification.accept(listener));
            if (method.getType().serverSendsOneMessage()) {
                exchange.send(status.isOk() ? Page.Response.json(200, onlyResponse) : GatewayJson.error(status));
                onlyResponse = "";
            } else {
                exchange.sendChunk(GatewayJson.httpStatus(status), status.isOk() ? "" : GatewayJson.errorLine(status));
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
    public MethodDescriptor<Message, Message> getMethodDescriptor() {
        return method;
    }
}

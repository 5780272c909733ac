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
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call over HTTP/1.1, as its service sees it. A stream has a line for each message, in a chunk of its own, and is
 * sent only as fast as the client reads. The service may call from any thread; all else runs on the connection's loop.
 */
final class GatewayCall extends ServerCall<Message, Message> {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);

    /** Its text is copied several times on the heap. */
    private static final long RESPONSE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 40;

    /** Unsent text above which a stream is not ready. */
    private static final int UNSENT_CHARS_MAX = 64 << 10;

    private final MethodDescriptor<Message, Message> method;
    private final Attributes attributes;
    private final HttpExchange exchange;
    private final ServerStreamTracer tracer;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final AtomicLong unsentChars = new AtomicLong();
    private Listener<Message> listener = new Listener<>() {};
    private Iterator<Message> requests = Collections.emptyIterator();
    private String onlyResponse = "";
    private boolean halfClosed;
    private boolean ended;
    private volatile boolean cancelled;

    GatewayCall(
            MethodDescriptor<Message, Message> method,
            Attributes attributes,
            HttpExchange exchange,
            ServerStreamTracer tracer) {
        this.method = method;
        this.attributes = attributes;
        this.exchange = exchange;
        this.tracer = tracer;
    }

    void start(ServerCallHandler<Message, Message> handler, Metadata metadata, List<Message> all) {
        run(() -> {
            requests = all.iterator();
            listener = handler.startCall(this, metadata);
            listener.onReady();
        });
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
            for (int i = 0; i < count && requests.hasNext(); i++) {
                listener.onMessage(requests.next());
            }
            if (!requests.hasNext() && !halfClosed) {
                halfClosed = true;
                listener.onHalfClose();
            }
        });
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Message message) {
        if (message.getSerializedSize() > RESPONSE_BYTES_MAX) {
            close(
                    Status.RESOURCE_EXHAUSTED.withDescription("mandate: a response in JSON may have "
                            + RESPONSE_BYTES_MAX + " bytes of data: set a limit, or use gRPC"),
                    Listener::onCancel);
            return;
        }
        String json = GatewayJson.print(message);
        if (method.getType().serverSendsOneMessage()) {
            later(() -> onlyResponse = json);
            return;
        }
        String line = "{\"result\":" + json + "}\n";
        int chars = line.length();
        unsentChars.addAndGet(chars);
        later(() -> exchange.sendChunk(200, line).addListener(sent -> {
            long before = unsentChars.getAndAdd(-chars);
            if (before >= UNSENT_CHARS_MAX && before - chars < UNSENT_CHARS_MAX) {
                later(listener::onReady);
            }
        }));
    }

    @Override
    public boolean isReady() {
        return unsentChars.get() < UNSENT_CHARS_MAX;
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
            } else {
                exchange.sendChunk(GatewayJson.httpStatus(status), status.isOk() ? "" : GatewayJson.errorLine(status));
                exchange.endChunks();
            }
        });
    }

    private void end(Status status, Runnable notification) {
        ended = true;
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

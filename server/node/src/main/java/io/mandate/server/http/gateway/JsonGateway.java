package io.mandate.server.http.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.mandate.server.http.call.GrpcMeters;
import io.mandate.server.http.call.PortMemory;
import io.mandate.server.http.pages.HttpExchange;
import io.mandate.server.loop.WorkerPools;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;

/**
 * Turns a POST into a call of the same handler that gRPC would call: limits, permissions, audit and metrics are the
 * same. Thread-safe.
 */
public final class JsonGateway implements AutoCloseable {
    private static final String METADATA_PREFIX = "grpc-metadata-";
    private static final Pattern METADATA_NAME = Pattern.compile("[a-z0-9_.-]+(?<!-bin)");

    /**
     * The most bodies that may wait to be parsed. It equals the limit of connections, each of which has at most one.
     */
    private static final int BODIES_WAITING_MAX = 10_000;

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final ThreadPoolExecutor parsing =
            WorkerPools.bounded("json", WorkerPools.HALF_OF_PROCESSORS, BODIES_WAITING_MAX);
    private final PortMemory memory;
    private final GrpcMeters meters;
    private final int messageBytesMax;

    public JsonGateway(
            List<ServerServiceDefinition> services, GrpcMeters meters, int messageBytesMax, PortMemory memory) {
        this.memory = memory;
        this.meters = meters;
        this.messageBytesMax = messageBytesMax;
        services.stream()
                .flatMap(service -> service.getMethods().stream())
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    @SuppressWarnings("unchecked") // all are methods of protobuf messages, and get those of their own marshaller
    public Optional<ServerMethodDefinition<Message, Object>> methodAt(String path) {
        return GatewayPaths.methodAt(path).map(name -> (ServerMethodDefinition<Message, Object>) methods.get(name));
    }

    /** Starts a call, on the connection's loop. */
    public GatewayCall call(
            ServerMethodDefinition<Message, Object> method, FullHttpRequest request, HttpExchange exchange) {
        MethodDescriptor<Message, Object> descriptor = method.getMethodDescriptor();
        Metadata metadata = metadata(request.headers());
        GatewayCall call = new GatewayCall(
                descriptor,
                attributes(exchange),
                exchange,
                meters.newServerStreamTracer(descriptor.getFullMethodName(), metadata),
                memory);
        call.admit(request.content(), body -> parseAndStart(call, method, metadata, body, exchange));
        return call;
    }

    private void parseAndStart(
            GatewayCall call,
            ServerMethodDefinition<Message, Object> method,
            Metadata metadata,
            ByteBuf content,
            HttpExchange exchange) {
        CompletableFuture.completedFuture(content.retain())
                .thenApplyAsync(body -> requests(method.getMethodDescriptor(), body), parsing)
                .whenComplete((requests, refused) -> content.release())
                .whenCompleteAsync(
                        (requests, refused) -> {
                            if (refused == null) {
                                call.start(method.getServerCallHandler(), metadata, requests);
                            } else {
                                call.close(Status.fromThrowable(refused), new Metadata());
                            }
                        },
                        exchange.channel().eventLoop());
    }

    private List<Message> requests(MethodDescriptor<Message, Object> method, ByteBuf body) {
        Message empty = method.parseRequest(InputStream.nullInputStream());
        List<Message> requests = GatewayJson.parse(body, empty, messageBytesMax);
        return method.getType().clientSendsOneMessage()
                ? List.of(requests.isEmpty() ? empty : requests.get(0))
                : requests;
    }

    private static Metadata metadata(HttpHeaders headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            boolean prefixed = name.startsWith(METADATA_PREFIX);
            String key = prefixed ? name.substring(METADATA_PREFIX.length()) : name;
            if ((prefixed || key.equals("authorization") || key.startsWith("mandate-"))
                    && METADATA_NAME.matcher(key).matches()) {
                metadata.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), header.getValue());
            }
        }
        return metadata;
    }

    /**
     * The call's attributes: the client's address and its TLS session. The session is omitted if another web page has
     * sent the request: a browser presents its user's certificate for any page, so that page could act as the user
     * (CSRF).
     */
    private static Attributes attributes(HttpExchange exchange) {
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, exchange.channel().remoteAddress());
        SslHandler tls = exchange.channel().pipeline().get(SslHandler.class);
        if (tls != null && !exchange.isFromOtherPage()) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        return attributes.build();
    }

    @Override
    public void close() {
        parsing.shutdownNow();
    }
}

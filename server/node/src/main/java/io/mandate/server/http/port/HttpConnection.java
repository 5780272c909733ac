package io.mandate.server.http.port;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.mandate.server.http.gateway.GatewayCall;
import io.mandate.server.http.gateway.GatewayJson;
import io.mandate.server.http.gateway.JsonGateway;
import io.mandate.server.http.gateway.UnaryCalls;
import io.mandate.server.http.pages.HttpExchange;
import io.mandate.server.http.pages.Page;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.Refusals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP/1.1 connection: dispatches requests to pages and to the JSON gateway, one after the other. */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /** etcd's text to the letter; APISIX and Patroni match on it. */
    private static final Page.Response NOT_FOUND = Page.Response.text(404, "404 page not found\n");

    private static final String METHOD_NOT_ALLOWED = "Method Not Allowed";

    private static final String STOPPING = "mandate: this node is stopping: send the request to another one";

    /** A request may name its target by an absolute URI, as to a proxy (RFC 9112 §3.2.2). */
    private static final Pattern SCHEME_AND_HOST = Pattern.compile("(?i)^https?://[^/?#]*/?");

    /** What all connections of a port share. */
    record Site(
            Map<String, Page> pages,
            JsonGateway gateway,
            Set<String> origins,
            PortLimits limits,
            UnfinishedRequests unfinished,
            UnaryCalls unaryCalls,
            Refusals refusals) {}

    private final Site site;
    private final UnfinishedRequests.Share unfinished;

    /** Requests that were read together with the one in progress, or during it; no more are read meanwhile. */
    private final Deque<FullHttpRequest> queued = new ArrayDeque<>();

    private boolean handling;

    private @Nullable GatewayCall call;
    private boolean callIsUnary;
    private @Nullable Future<?> deadline;

    private HttpConnection(Site site) {
        this.site = site;
        this.unfinished = site.unfinished.new Share();
    }

    /** Adds the handlers of HTTP/1.1. */
    static void addTo(ChannelPipeline pipeline, Site site) {
        HttpConnection connection = new HttpConnection(site);
        int headerBytesMax = site.limits.headerBytesMax();
        pipeline.addLast(
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object bytes) {
                        connection.unfinished.add(context, ((ByteBuf) bytes).readableBytes());
                        context.fireChannelRead(bytes);
                    }
                },
                new HttpServerCodec(headerBytesMax, headerBytesMax, headerBytesMax),
                new BodyLimitText(site.limits.bodyBytesMax()),
                new HttpObjectAggregator(site.limits.bodyBytesMax()) {
                    @Override
                    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized)
                            throws Exception {
                        connection.count(
                                Refusals.Kind.TOO_LARGE,
                                context,
                                "a body of more than " + maxContentLength() + " bytes");
                        super.handleOversizedMessage(context, oversized);
                    }
                },
                connection);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        restartDeadline(context);
    }

    /**
     * Restarts the timer that closes an idle connection. Only a complete request resets it, so a client cannot keep its
     * connection open by sending a byte now and then.
     */
    private void restartDeadline(ChannelHandlerContext context) {
        cancelDeadline();
        deadline = context.executor()
                .schedule(
                        () -> {
                            if (!unfinished.isEmpty()) {
                                count(Refusals.Kind.TOO_SLOW, context, "an incomplete request");
                            }
                            context.close();
                        },
                        site.limits.idleTimeout().toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    private void count(Refusals.Kind kind, ChannelHandlerContext context, @Nullable String detail) {
        site.refusals.add(kind, context.channel().remoteAddress(), detail);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        unfinished.releaseAll();
        queued.add(request.retain());
        context.channel().config().setAutoRead(false);
        if (!handling) {
            handleNext(context);
        }
    }

    private void handleNext(ChannelHandlerContext context) {
        if (context.isRemoved()) {
            return;
        }
        endCall();
        restartDeadline(context);
        FullHttpRequest request = queued.poll();
        handling = request != null;
        if (request != null) {
            try {
                handle(
                        context,
                        request,
                        new HttpExchange(context.channel(), request, site.origins, () -> handleNext(context)));
            } finally {
                request.release();
            }
        }
        // A call can wait for long, and only reading shows that its client has gone.
        context.channel().config().setAutoRead(!handling || (call != null && queued.isEmpty()));
    }

    private void handle(ChannelHandlerContext context, FullHttpRequest request, HttpExchange exchange) {
        if (!request.decoderResult().isSuccess()) {
            exchange.send(malformed(context, request.decoderResult().cause()));
            return;
        }
        QueryStringDecoder query =
                new QueryStringDecoder(SCHEME_AND_HOST.matcher(request.uri()).replaceFirst("/"));
        try {
            query.path();
            query.parameters();
        } catch (IllegalArgumentException undecodable) {
            exchange.send(malformed(context, undecodable));
            return;
        }
        Optional<ServerMethodDefinition<Message, Object>> method = site.gateway.methodAt(query.path());
        if (request.method().equals(HttpMethod.OPTIONS)) {
            exchange.send(Page.Response.text(200, ""));
        } else if (method.isEmpty()) {
            page(request.method(), query).thenAcceptAsync(exchange::send, context.executor());
        } else if (!request.method().equals(HttpMethod.POST)) {
            exchange.send(GatewayJson.error(Status.UNIMPLEMENTED.withDescription(METHOD_NOT_ALLOWED)));
        } else if (exchange.isFromForeignOrigin()) {
            // The node must refuse the call itself: a browser sends a simple POST without a CORS preflight, and only
            // hides the response from the page.
            count(Refusals.Kind.FOREIGN_ORIGIN, context, request.headers().get(HttpHeaderNames.ORIGIN));
            exchange.send(GatewayJson.error(
                    Status.PERMISSION_DENIED.withDescription("mandate: this page's origin is not in --cors")));
        } else {
            beginCall(method.get(), request, exchange);
        }
    }

    private void beginCall(
            ServerMethodDefinition<Message, Object> method, FullHttpRequest request, HttpExchange exchange) {
        if (method.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
            callIsUnary = site.unaryCalls.enter();
            if (!callIsUnary) {
                exchange.send(GatewayJson.error(Status.UNAVAILABLE.withDescription(STOPPING)));
                return;
            }
        }
        cancelDeadline();
        call = site.gateway.call(method, request, exchange);
    }

    private void endCall() {
        if (call != null) {
            call.release();
            call = null;
        }
        if (callIsUnary) {
            callIsUnary = false;
            site.unaryCalls.leave();
        }
    }

    private CompletableFuture<Page.Response> page(HttpMethod method, QueryStringDecoder query) {
        Page page = site.pages.get(query.path());
        if (page == null) {
            return CompletableFuture.completedFuture(NOT_FOUND);
        }
        if (!method.equals(HttpMethod.GET)) {
            return CompletableFuture.completedFuture(Page.Response.text(405, METHOD_NOT_ALLOWED + "\n"));
        }
        return CompletableFuture.completedFuture(query).thenCompose(page::get).exceptionally(failure -> {
            LOG.warn("page-failed uri={}", Quoted.of(query.uri()), failure);
            return Page.Response.text(500, "the page has failed; the log of the node says why\n");
        });
    }

    private Page.Response malformed(ChannelHandlerContext context, Throwable cause) {
        int status = switch (cause) {
            case TooLongHttpLineException _ -> 414;
            case TooLongHttpHeaderException _ -> 431;
            default -> 400;
        };
        count(status == 400 ? Refusals.Kind.MALFORMED : Refusals.Kind.TOO_LARGE, context, cause.getMessage());
        return Page.Response.text(status, "malformed request: " + cause.getMessage() + "\n");
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        cancelDeadline();
        if (call != null) {
            call.cancel();
        }
        endCall();
        queued.forEach(FullHttpRequest::release);
        queued.clear();
        unfinished.releaseAll();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}

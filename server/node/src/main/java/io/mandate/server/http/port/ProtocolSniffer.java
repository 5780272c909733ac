package io.mandate.server.http.port;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.mandate.etcdapi.CallAttributes;
import io.mandate.server.http.call.CallConnection;
import io.mandate.server.meter.Refusals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInboundInvoker;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects gRPC or HTTP/1.1 by a connection's first bytes: the HTTP/2 preface, or not. grpc-java serves one protocol a
 * port (grpc-java #9002), but its handler for the negotiation of a connection can be replaced. This one waits for the
 * first bytes, then either continues with gRPC's negotiation, or replaces gRPC's handlers by those for HTTP/1.1.
 *
 * <p>If the first byte begins a TLS handshake, the TLS handler is put before this one, which then looks at the first
 * decrypted bytes; the result of ALPN is not needed.
 */
final class ProtocolSniffer implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The type of the record with which a client begins (RFC 8446 §5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc = InternalProtocolNegotiators.serverPlaintext();
    private final ClientPort.Address address;
    private final HttpConnection.Site site;
    private final OpenConnections connections;

    ProtocolSniffer(ClientPort.Address address, HttpConnection.Site site, OpenConnections connections) {
        this.address = address;
        this.site = site;
        this.connections = connections;
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        SniffingHandler handler = new SniffingHandler(grpc.newHandler(connection));
        connection.decoder().frameListener(new Http2Limits(connection.decoder(), site, handler::cancelTimeout));
        return handler;
    }

    @Override
    public void close() {
        grpc.close();
    }

    private final class SniffingHandler extends ChannelInboundHandlerAdapter {
        private final ChannelHandler grpcNegotiation;
        private final ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
        private final List<ProtocolNegotiationEvent> negotiationEvents = new ArrayList<>();
        private ByteBuf received = Unpooled.EMPTY_BUFFER;
        private @Nullable Future<?> handshakeTimeout;
        private @Nullable SslHandler tls;
        private boolean refused;

        SniffingHandler(ChannelHandler grpcNegotiation) {
            this.grpcNegotiation = grpcNegotiation;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (!connections.admit(context.channel(), address.monitoring())) {
                refuse(
                        context,
                        Refusals.Kind.TOO_MANY_CONNECTIONS,
                        site.limits().connectionsMax() + " are open");
                return;
            }
            // gRPC's own handshake timeout does not work here: its close command waits for a negotiation that never
            // begins.
            handshakeTimeout = context.executor()
                    .schedule(
                            () -> refuse(context, Refusals.Kind.TOO_SLOW, "no handshake in time"),
                            site.limits().handshakeTimeout().toMillis(),
                            TimeUnit.MILLISECONDS);
            context.channel().closeFuture().addListener(closed -> cancelTimeout());
            context.fireChannelActive();
        }

        /** gRPC starts its negotiation by an event, which is kept until the protocol is known. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent negotiation) {
                negotiationEvents.add(negotiation);
            } else if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
                refuse(
                        context,
                        Refusals.Kind.HANDSHAKE_FAILED,
                        Objects.requireNonNullElse(handshake.cause().getMessage(), "closed by the client"));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }

        private void refuse(ChannelHandlerContext context, Refusals.Kind kind, String detail) {
            if (!refused) {
                refused = true;
                site.refusals().add(kind, context.channel().remoteAddress(), detail);
            }
            // The connection is closed in a later task, so that TLS can send its alert first.
            context.executor().execute(context::close);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean first = tls == null && !received.isReadable();
            if (refused || !bytes.isReadable()) {
                bytes.release();
            } else if (first && bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
                beginTls(context, bytes);
            } else if (first && !address.plain()) {
                bytes.release();
                refuse(context, Refusals.Kind.WRONG_PROTOCOL, "no TLS at an https URL");
            } else {
                sniff(context, bytes);
            }
        }

        private void beginTls(ChannelHandlerContext context, ByteBuf bytes) {
            if (address.tls() == null) {
                bytes.release();
                refuse(context, Refusals.Kind.WRONG_PROTOCOL, "TLS at an http URL");
                return;
            }
            tls = address.tls().accepted(context.channel());
            context.pipeline().addFirst(tls).fireChannelRead(bytes);
        }

        private void sniff(ChannelHandlerContext context, ByteBuf bytes) {
            received = Unpooled.wrappedBuffer(received, bytes);
            int compared = Math.min(received.readableBytes(), preface.readableBytes());
            boolean prefaceSoFar =
                    received.slice(received.readerIndex(), compared).equals(preface.slice(0, compared));
            if (prefaceSoFar && compared < preface.readableBytes()) {
                context.read();
                return;
            }
            ByteBuf first = received;
            received = Unpooled.EMPTY_BUFFER;
            ChannelPipeline pipeline = context.pipeline();
            if (prefaceSoFar) {
                context.channel().config().setAllocator(new HeaderBuffers(context.alloc()));
                pipeline.addBefore(context.name(), null, new SmallWrites());
                // gRPC's handler is added after this one instead of replacing it, so that the handshake timeout still
                // closes the connection below gRPC. A close through gRPC would wait for the client's answer.
                pipeline.addAfter(context.name(), null, grpcNegotiation).remove(this);
                negotiationEvents.forEach(
                        event -> pipeline.fireUserEventTriggered(described(event, context.channel())));
            } else {
                switchToHttp1(pipeline);
            }
            ChannelInboundInvoker decrypted = tls == null ? pipeline : pipeline.context(tls);
            decrypted.fireChannelRead(first);
            decrypted.fireChannelReadComplete();
        }

        private ProtocolNegotiationEvent described(ProtocolNegotiationEvent event, Channel connection) {
            Attributes.Builder attributes = InternalProtocolNegotiationEvent.getAttributes(event).toBuilder()
                    .set(CallConnection.ATTRIBUTE, connection)
                    .set(CallAttributes.CLOSED_BY_CLIENT, ConnectionEnd.of(connection)::isByClient);
            if (tls != null) {
                attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
            }
            return InternalProtocolNegotiationEvent.withAttributes(event, attributes.build());
        }

        private void switchToHttp1(ChannelPipeline pipeline) {
            while (pipeline.last() != this) {
                pipeline.removeLast();
            }
            cancelTimeout();
            HttpConnection.addTo(pipeline, site);
            pipeline.remove(this);
        }

        private void cancelTimeout() {
            if (handshakeTimeout != null) {
                handshakeTimeout.cancel(false);
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            preface.release();
            received.release();
        }
    }
}

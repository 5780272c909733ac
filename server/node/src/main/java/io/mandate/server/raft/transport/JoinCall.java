package io.mandate.server.raft.transport;

import io.mandate.server.tls.PortTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends a node's request to join a cluster to one of its members. It uses a separate connection, because the node has
 * no member id yet for the normal handshake.
 */
public final class JoinCall {
    private static final int CONNECT_MILLIS_MAX = 1_000;

    private JoinCall() {}

    /**
     * Sends a request to the member at an address. Fails if the member cannot be reached, closes the connection, or
     * fails the call. The caller limits the time.
     *
     * @param security TLS, or null for none
     */
    public static CompletableFuture<byte[]> send(
            EventLoop eventLoop, InetSocketAddress address, @Nullable PortTls security, byte[] request) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        new Bootstrap()
                .group(eventLoop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (security != null) {
                            channel.pipeline().addLast(security.connecting(channel, address));
                        }
                        FrameDecoder decoder = new FrameDecoder(Frame.BYTES_MAX); // the only frame is the response
                        channel.pipeline().addLast(decoder, new ResponseReader(request, response));
                    }
                })
                .connect(new InetSocketAddress(address.getHostString(), address.getPort()))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        response.completeExceptionally(connected.cause());
                    }
                });
        return response;
    }

    private static final class ResponseReader extends SimpleChannelInboundHandler<ByteBuf> {
        private final byte[] request;
        private final CompletableFuture<byte[]> response;

        ResponseReader(byte[] request, CompletableFuture<byte[]> response) {
            this.request = request;
            this.response = response;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(FrameChecksums.sealed(Frame.bytes(context.alloc(), Frame.KIND_JOIN, 0, 0, request)));
            response.whenComplete((bytes, failure) -> context.close());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            byte kind = frame.readByte();
            frame.skipBytes(Frame.HEADER_BYTES - 1);
            if (kind == Frame.KIND_RESPONSE) {
                byte[] bytes = new byte[frame.readableBytes()];
                frame.readBytes(bytes);
                response.complete(bytes);
            } else {
                response.completeExceptionally(new TransportException(Frame.text(frame)));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            response.completeExceptionally(new TransportException("the member has closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            response.completeExceptionally(cause);
        }
    }
}

package io.mandate.server.files;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import java.util.function.BiConsumer;

/**
 * Closes an accepted connection that would take from the {@link DescriptorReserve}. It acts on the accepting thread,
 * because that can run thousands of connections ahead of the threads that serve them.
 */
public final class AcceptGate extends ChannelInboundHandlerAdapter {
    private static final String REASON = "the process is near its limit of open files: close leaked connections, or"
            + " raise the limit with 'ulimit -n' or LimitNOFILE";

    private final int reserve;
    private final BiConsumer<SocketAddress, String> refused;

    private AcceptGate(int reserve, BiConsumer<SocketAddress, String> refused) {
        this.reserve = reserve;
        this.refused = refused;
    }

    /**
     * Puts a gate on a listening channel that is not registered yet, and returns the channel.
     *
     * @param refused told the address of each refused connection, and the reason
     */
    public static ServerChannel on(ServerChannel listening, int reserve, BiConsumer<SocketAddress, String> refused) {
        listening.pipeline().addLast(new AcceptGate(reserve, refused));
        return listening;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (DescriptorReserve.OF_PROCESS.admit(reserve)) {
            connection.closeFuture().addListener(closed -> DescriptorReserve.OF_PROCESS.release());
            context.fireChannelRead(connection);
        } else {
            refused.accept(connection.remoteAddress(), REASON);
            connection.unsafe().closeForcibly();
        }
    }
}

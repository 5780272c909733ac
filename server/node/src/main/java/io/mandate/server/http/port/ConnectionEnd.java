package io.mandate.server.http.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.SocketException;

/**
 * Notes which side has ended a connection. It is next to the socket. Netty closes a socket at the end of its input
 * without asking the pipeline, so a request to close an open one is this node's own.
 */
final class ConnectionEnd extends ChannelDuplexHandler {
    private final Channel connection;
    private volatile boolean reset;
    private volatile boolean endedHere;

    private ConnectionEnd(Channel connection) {
        this.connection = connection;
    }

    static ConnectionEnd of(Channel connection) {
        ConnectionEnd end = new ConnectionEnd(connection);
        connection.pipeline().addFirst(end);
        return end;
    }

    /** Whether a FIN or a reset has ended it. A timeout says nothing about the client's process. */
    boolean isByClient() {
        return !endedHere
                && (reset || !connection.isActive())
                && !connection.eventLoop().isShuttingDown();
    }

    /** The text is the JDK's own, in every locale. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof SocketException && "Connection reset".equals(cause.getMessage())) {
            reset = true;
        }
        noteEnd();
        context.fireExceptionCaught(cause);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise closed) {
        noteEnd();
        context.close(closed);
    }

    private void noteEnd() {
        endedHere = !isByClient();
    }
}

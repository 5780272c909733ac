package io.mandate.server.http.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.SocketException;

/**
 * Records whether the client or this node ended a connection. A lease that is bound to the connection may expire early
 * only if the client did.
 *
 * <p>The handler is first in the pipeline. When the client disconnects, Netty closes the socket without going through
 * the pipeline, so a close request for a socket that is still open must come from this node.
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

    /**
     * Whether the client has ended the connection, by a FIN or a reset. A timeout does not count, because it says
     * nothing about the client's process.
     */
    boolean isByClient() {
        return !endedHere
                && (reset || !connection.isActive())
                && !connection.eventLoop().isShuttingDown();
    }

    /** Recognizes a reset by the exception's message, which the JDK does not localize. */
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

package io.mandate.server.http.call;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.RejectedExecutionException;

/** Gives a call access to its Netty channel, to run a task on the channel's event loop or to close the connection. */
public final class CallConnection {
    /** The connection among the attributes of a call over gRPC. */
    public static final Attributes.Key<Channel> ATTRIBUTE = Attributes.Key.create("mandate-connection");

    private CallConnection() {}

    /** Runs a task on the connection's event loop, unless the loop has stopped. */
    static void onLoop(Channel connection, Runnable task) {
        try {
            connection.eventLoop().execute(task);
        } catch (RejectedExecutionException stopping) {
            // The connection has closed with its loop.
        }
    }

    /** Closes a connection at the transport, so that its client sees a lost connection and no cancelled calls. */
    public static void close(Channel connection) {
        ChannelHandlerContext outermost = connection.pipeline().firstContext();
        if (outermost == null) {
            connection.close();
        } else {
            outermost.close(); // bypasses gRPC's handler, which would start a graceful shutdown
        }
    }
}

package io.mandate.cli.connect;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The Netty event loop of a command's connections. HotSpot delays its exit by 300 ms while a thread is in native code,
 * as an idle loop is. The command therefore has its own loop, which it can park before it exits; gRPC's default loops
 * are not accessible. Thread-safe.
 */
public final class ClientLoop {
    private static @Nullable EventLoopGroup loop;

    private ClientLoop() {}

    /** Puts a channel on the loop, which the first call starts. */
    public static synchronized void serve(ManagedChannelBuilder<?> channel) {
        if (loop == null) {
            loop = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("client-loop", true), NioIoHandler.newFactory());
        }
        ((NettyChannelBuilder) channel).eventLoopGroup(loop).channelType(NioSocketChannel.class);
    }

    /**
     * Parks the loop's thread for a moment, so that it is not in native code when the JVM exits. The loop is not shut
     * down, because channels that are still closing would log errors.
     */
    public static synchronized void parkForExit() {
        if (loop != null) {
            loop.execute(() -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300)));
        }
    }
}

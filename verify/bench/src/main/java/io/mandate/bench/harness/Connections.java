package io.mandate.bench.harness;

import io.grpc.ManagedChannel;
import io.mandate.verify.process.ProcessCluster;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Channels whose callbacks run on their event loop, which costs the client the least. Thread-safe. */
public final class Connections implements AutoCloseable {
    private static final long CLOSE_SECONDS_MAX = 10;

    private final EventLoopGroup eventLoops;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /**
     * Opens one channel, which is one TCP connection, for each endpoint.
     *
     * @param endpoints may contain the same endpoint several times
     */
    public Connections(ProcessCluster cluster, List<String> endpoints, int clientThreads) {
        eventLoops = new MultiThreadIoEventLoopGroup(clientThreads, NioIoHandler.newFactory());
        for (String endpoint : endpoints) {
            channels.add(cluster.channelBuilder(endpoint)
                    .eventLoopGroup(eventLoops)
                    .channelType(NioSocketChannel.class)
                    .directExecutor()
                    .build());
        }
    }

    /** Distributes the channels over the clients. */
    public ManagedChannel of(int client) {
        return channels.get(client % channels.size());
    }

    public List<ManagedChannel> all() {
        return List.copyOf(channels);
    }

    /** Ends all calls at once. */
    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        eventLoops.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}

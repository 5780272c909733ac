package io.mandate.server.etcd;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.List;

/**
 * Serves a node's client API to callers in the same JVM, without sockets and without serializing messages. Get it from
 * {@link io.mandate.server.Node#inProcess()}. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class InProcessServer implements AutoCloseable {
    /** The size limit for a call's metadata, which is gRPC's default for network connections. */
    private static final int METADATA_BYTES_MAX = 8_192;

    private final String name;
    private final Server server;

    private InProcessServer(String name, Server server) {
        this.name = name;
        this.server = server;
    }

    /**
     * Starts an in-process server for the given gRPC services.
     *
     * @throws IOException if the server cannot be started
     */
    public static InProcessServer open(List<ServerServiceDefinition> services) throws IOException {
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .addServices(services)
                .build();
        return new InProcessServer(name, server.start());
    }

    /** Opens a new channel to this server. The caller must shut the channel down. */
    public ManagedChannel channel() {
        return InProcessChannelBuilder.forName(name)
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}

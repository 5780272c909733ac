package io.mandate.server.http.port;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.mandate.server.files.AcceptGate;
import io.mandate.server.files.DescriptorReserve;
import io.mandate.server.http.call.GrpcMeters;
import io.mandate.server.http.call.PortMemory;
import io.mandate.server.http.call.RequestParser;
import io.mandate.server.http.gateway.JsonGateway;
import io.mandate.server.http.gateway.UnaryCalls;
import io.mandate.server.http.pages.Page;
import io.mandate.server.http.pages.Pages;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.Replica;
import io.mandate.server.tls.PortTls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The port for clients: gRPC and HTTP/1.1 on the same addresses. Handlers run on the event loops, so they must not
 * block.
 *
 * <p>Keep-alive as in etcd: pings are allowed every 5 seconds, with or without active calls. (grpc-java's default of 5
 * minutes would disconnect apiservers and jetcd, jetcd #1041.)
 */
public final class ClientPort implements AutoCloseable {
    private static final int EVENT_LOOPS = Math.max(2, Runtime.getRuntime().availableProcessors());
    private static final int SERVER_PING_SECONDS = 7_200;
    private static final int PING_TIMEOUT_SECONDS = 20;
    private static final int STOP_SECONDS_MAX = 1;

    private final List<Server> servers = new ArrayList<>();
    private final OpenConnections connections;
    private final HttpConnection.Site site;
    private final List<EventLoopGroup> ownLoops;

    private ClientPort(OpenConnections connections, HttpConnection.Site site, List<EventLoopGroup> ownLoops) {
        this.connections = connections;
        this.site = site;
        this.ownLoops = ownLoops;
    }

    /**
     * An address on which the port listens. It serves connections both with and without TLS if it has an http and an
     * https URL.
     *
     * @param plain whether connections without TLS are served
     * @param tls the TLS settings; null if connections with TLS are not served
     * @param monitoring whether only metrics and health checks are served
     */
    public record Address(
            SocketAddress socket, boolean plain, @Nullable PortTls tls, boolean monitoring) {
        /** An address that serves everything. */
        public Address(SocketAddress socket, boolean plain, @Nullable PortTls tls) {
            this(socket, plain, tls, false);
        }

        /** The same address, where no data can be read or written. */
        public Address forMonitoring() {
            return new Address(socket, plain, tls, true);
        }
    }

    /**
     * The services, metrics and versions that the port serves.
     *
     * @param jsonGateway whether the services can be called with JSON too
     * @param replicas the replicas of all groups, indexed by their numbers
     * @param metrics the node's metrics; the port adds its own to them
     * @param messageBytesMax the largest gRPC message accepted
     * @param etcdVersion the version of etcd that is reported to clients
     * @param ownVersion the version of Mandate
     * @param origins the origins whose web pages may call the port (CORS), or "*" for all
     * @param answersWait whether the services wait for the memory of answers that clients have not read
     * @param timesCalls whether the metrics have the durations of calls
     */
    public record Content(
            List<ServerServiceDefinition> services,
            boolean jsonGateway,
            List<? extends Replica> replicas,
            TextMetrics metrics,
            int messageBytesMax,
            String etcdVersion,
            String ownVersion,
            Set<String> origins,
            Refusals refusals,
            BooleanSupplier answersWait,
            boolean timesCalls) {
        public Content {
            services = List.copyOf(services);
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * Starts listening, with event loops of its own.
     *
     * @throws IOException if an address cannot be bound; the message names it
     */
    public static ClientPort start(List<Address> addresses, Content content) throws IOException {
        return start(addresses, content, PortLimits.DEFAULT.forMessages(content.messageBytesMax()));
    }

    static ClientPort start(List<Address> addresses, Content content, PortLimits limits) throws IOException {
        EventLoopGroup acceptor = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("client-accept", true), NioIoHandler.newFactory());
        EventLoopGroup workers = new MultiThreadIoEventLoopGroup(
                EVENT_LOOPS, new DefaultThreadFactory("client-io", true), NioIoHandler.newFactory());
        return start(addresses, content, limits, acceptor, workers, List.of(acceptor, workers));
    }

    /** As {@link #start(List, Content)}, on event loops that the caller closes later. */
    public static ClientPort start(List<Address> addresses, Content content, EventLoopGroup loops) throws IOException {
        return start(
                addresses, content, PortLimits.DEFAULT.forMessages(content.messageBytesMax()), loops, loops, List.of());
    }

    static ClientPort start(
            List<Address> addresses,
            Content content,
            PortLimits wanted,
            EventLoopGroup acceptor,
            EventLoopGroup workers,
            List<EventLoopGroup> ownLoops)
            throws IOException {
        PortMemory memory =
                PortMemory.of(content.replicas().get(0).memory(), content.refusals(), content.answersWait());
        PortLimits limits = wanted.within(memory.budget());
        OpenConnections connections = new OpenConnections(limits.connectionsMax(), content.metrics());
        GrpcMeters meters =
                new GrpcMeters(content.services(), content.metrics(), content.refusals(), content.timesCalls());
        JsonGateway gateway = new JsonGateway(
                content.jsonGateway() ? content.services() : List.of(), meters, content.messageBytesMax(), memory);
        HttpConnection.Site site = new HttpConnection.Site(
                Pages.byPath(content.replicas(), content.metrics(), content.etcdVersion(), content.ownVersion()),
                gateway,
                content.origins(),
                limits,
                new UnfinishedRequests(limits.unfinishedBytesMax(memory.budget()), content.refusals()),
                new UnaryCalls(),
                content.refusals());
        ClientPort port = new ClientPort(connections, site, ownLoops);
        for (Address address : addresses) {
            try {
                if (address.socket instanceof UnixDomainSocketAddress file) {
                    SocketFile.deleteIfStale(file);
                }
                List<ServerServiceDefinition> services = address.monitoring ? List.of() : content.services();
                HttpConnection.Site served = address.monitoring
                        ? forMonitoring(site, new JsonGateway(services, meters, content.messageBytesMax(), memory))
                        : site;
                port.servers.add(builder(address, services, content, limits, memory, connections)
                        .protocolNegotiator(new ProtocolSniffer(address, served, connections))
                        .addStreamTracerFactory(meters)
                        .bossEventLoopGroup(acceptor)
                        .workerEventLoopGroup(workers)
                        .build()
                        .start());
            } catch (IOException | RuntimeException failed) {
                // Waits until the addresses that were bound are free again.
                port.close();
                throw new IOException(
                        "cannot listen for clients on " + address.socket + ": " + failed.getMessage(), failed);
            }
        }
        return port;
    }

    private static HttpConnection.Site forMonitoring(HttpConnection.Site site, JsonGateway withoutMethods) {
        Map<String, Page> pages = new HashMap<>(site.pages());
        pages.keySet().removeIf(path -> !path.matches("/(metrics|health|livez|readyz)(/.*)?"));
        return new HttpConnection.Site(
                pages,
                withoutMethods,
                site.origins(),
                site.limits(),
                site.unfinished(),
                site.unaryCalls(),
                site.refusals());
    }

    private static NettyServerBuilder builder(
            Address address,
            List<ServerServiceDefinition> services,
            Content content,
            PortLimits limits,
            PortMemory memory,
            OpenConnections connections) {
        boolean isFile = address.socket instanceof UnixDomainSocketAddress;
        return NettyServerBuilder.forAddress(address.socket)
                .addServices(services.stream()
                        .map(service -> RequestParser.before(service, content.messageBytesMax(), memory))
                        .toList())
                // Compressed requests are refused, because one can expand to a thousand times the bytes that were sent.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .channelFactory(() -> AcceptGate.on(
                        isFile ? new NioServerDomainSocketChannel() : new NioServerSocketChannel(),
                        address.monitoring ? DescriptorReserve.BEYOND_MONITORS : DescriptorReserve.BEYOND_CLIENTS,
                        (from, reason) -> {
                            connections.countRefusal();
                            content.refusals().add(Refusals.Kind.TOO_MANY_CONNECTIONS, from, reason);
                        }))
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .maxConcurrentCallsPerConnection(limits.streamsPerConnectionMax())
                .maxInboundMetadataSize(limits.headerBytesMax())
                .maxInboundMessageSize(content.messageBytesMax())
                .permitKeepAliveTime(limits.pingIntervalMin().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(SERVER_PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** The addresses that are bound, with the actual port for a port of 0. */
    public List<SocketAddress> addresses() {
        return servers.stream()
                .<SocketAddress>flatMap(server -> server.getListenSockets().stream())
                .toList();
    }

    /** Waits up to a second for calls in progress, then closes the remaining connections. */
    @Override
    public void close() {
        close(STOP_SECONDS_MAX);
    }

    void close(int waitSecondsMax) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSecondsMax);
        try {
            site.unaryCalls().drain(deadlineNanos);
            servers.forEach(Server::shutdown);
            for (Server server : servers) {
                if (!server.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    connections.closeAll();
                    server.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS);
                }
            }
        } catch (InterruptedException interrupted) {
            servers.forEach(Server::shutdownNow);
            Thread.currentThread().interrupt();
        }
        site.gateway().close();
        ownLoops.forEach(loop -> loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly());
    }
}

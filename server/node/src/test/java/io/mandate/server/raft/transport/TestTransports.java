package io.mandate.server.raft.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Transports on loopback, each with a loop of its own. The id of a member is its port. */
public final class TestTransports implements AutoCloseable {
    private final List<PeerTransport> open = new ArrayList<>();
    private final List<EventLoopGroup> loops = new ArrayList<>();

    /** Creates a transport that does not listen. */
    PeerTransport create(PeerHello hello, PeerRules rules, int... others) {
        return create(
                hello, rules, IntStream.of(others).boxed().collect(Collectors.toMap(Integer::longValue, port -> port)));
    }

    /** Creates a transport that does not listen, with the ports of other members by id. */
    public PeerTransport create(PeerHello hello, PeerRules rules, Map<Long, Integer> others) {
        return create(hello, rules, others, UnaryOperator.identity());
    }

    /** As above, with a name server. */
    PeerTransport create(
            PeerHello hello, PeerRules rules, Map<Long, Integer> others, UnaryOperator<InetSocketAddress> resolver) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("test-loop", true), NioIoHandler.newFactory());
        loops.add(loop);
        Map<Long, InetSocketAddress> addresses = others.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        other -> new InetSocketAddress(InetAddress.getLoopbackAddress(), other.getValue())));
        PeerTransport transport = new PeerTransport(hello, addresses, rules, null, loop.next(), resolver);
        open.add(transport);
        return transport;
    }

    /** Creates a transport that listens on a port. */
    PeerTransport listening(PeerHello hello, PeerRules rules, int port, int... others) throws IOException {
        PeerTransport transport = create(hello, rules, others);
        transport.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return transport;
    }

    /** Waits until each loop has finished what it is doing now, such as the handling of a frame. */
    void awaitLoops() {
        loops.forEach(loop -> loop.submit(() -> {}).syncUninterruptibly());
    }

    void close(PeerTransport transport) {
        open.remove(transport);
        transport.close();
    }

    @Override
    public void close() {
        open.forEach(PeerTransport::close);
        loops.forEach(loop -> loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly());
    }
}

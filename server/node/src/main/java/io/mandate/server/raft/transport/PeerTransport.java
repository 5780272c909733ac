package io.mandate.server.raft.transport;

import io.mandate.server.loop.Watched;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.tls.PortTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one node to all others, for the messages and calls of all groups. Everything runs on the node's
 * event loop; the methods are thread-safe.
 *
 * <p>Each node connects to every other one, so there are two connections between two nodes, one for what each sends.
 */
public final class PeerTransport implements PeerNetwork, AutoCloseable {
    private final PeerEndpoint endpoint;
    private final PeerPort port;

    /** The outgoing connections, by member id. The map is changed on the event loop only. */
    private final Map<Long, PeerLink> links = new ConcurrentHashMap<>();

    /** Whether {@link #connect} has been called. Used on the event loop. */
    private boolean connects;

    /**
     * Creates a transport; {@link #listen} opens its port, {@link #connect} connects to the others.
     *
     * @param hello the hello of this node
     * @param others the addresses of the other members, by member id
     * @param rules validate other nodes
     * @param security TLS, or null for none
     */
    public PeerTransport(
            PeerHello hello,
            Map<Long, InetSocketAddress> others,
            PeerRules rules,
            @Nullable PortTls security,
            EventLoop eventLoop) {
        this(
                hello,
                others,
                rules,
                security,
                eventLoop,
                address -> new InetSocketAddress(address.getHostString(), address.getPort()));
    }

    /** @param resolver looks up the name of a host, and may block */
    PeerTransport(
            PeerHello hello,
            Map<Long, InetSocketAddress> others,
            PeerRules rules,
            @Nullable PortTls security,
            EventLoop eventLoop,
            UnaryOperator<InetSocketAddress> resolver) {
        this.endpoint =
                new PeerEndpoint(hello, rules, security, eventLoop, resolver, new TransportMeters(others.keySet()));
        Rivals rivals = new Rivals(endpoint, links);
        this.port = new PeerPort(endpoint, rivals);
        others.forEach((member, address) -> addLink(member, List.of(address)));
        endpoint.handle(0, PeerEndpoint.PING, CompletableFuture::completedFuture);
        endpoint.handle(0, Rivals.IS_CONNECTED, rivals::answer);
    }

    /**
     * Opens the port for other nodes.
     *
     * @throws IOException if the address cannot be bound; the message names it
     */
    public void listen(InetSocketAddress address) throws IOException {
        port.listen(address);
    }

    /** Puts another peer URL into this node's hello, unless that has none. Call it before {@link #listen}. */
    public void announce(String peerUrl) {
        endpoint.announce(peerUrl);
    }

    /** Connects to all other members, and again whenever a connection is lost. */
    public void connect() {
        endpoint.eventLoop().execute(() -> {
            connects = true;
            links.values().forEach(PeerLink::connect);
        });
    }

    private PeerLink addLink(long member, List<InetSocketAddress> addresses) {
        PeerLink link = new PeerLink(endpoint, links.values(), member, addresses);
        links.put(member, link);
        return link;
    }

    @Override
    public void changeMembers(Map<Long, List<InetSocketAddress>> others) {
        List<Long> gone = links.keySet().stream()
                .filter(member -> !others.containsKey(member))
                .toList();
        for (long member : gone) {
            PeerLink link = links.remove(member);
            if (link != null) {
                link.close();
            }
            endpoint.meters().remove(member);
        }
        port.retain(others.keySet());
        others.forEach((member, addresses) -> {
            PeerLink known = links.get(member);
            if (known != null) {
                known.useAddresses(addresses);
            } else if (connects) {
                addLink(member, addresses).connect();
            } else {
                addLink(member, addresses);
            }
        });
    }

    @Override
    public void reconnect(long member) {
        Optional.ofNullable(links.get(member)).ifPresent(PeerLink::reconnect);
    }

    @Override
    public boolean isConnected(long member) {
        PeerLink link = links.get(member);
        return link != null && link.isConnected();
    }

    @Override
    public List<String> laterUrlsOf(long member) {
        return endpoint.rules().laterUrlsOf(member);
    }

    @Override
    public int connected() {
        return (int) links.values().stream().filter(PeerLink::isConnected).count();
    }

    /** Adds a listener. Calls do not overlap, and are in the order of the events. */
    public void addListener(PeerListener listener) {
        endpoint.addListener(listener);
    }

    @Override
    public void handle(int group, int kind, CallHandler handler) {
        endpoint.handle(group, kind, handler);
    }

    @Override
    public void handleJoins(CallHandler handler) {
        endpoint.handleJoins(handler);
    }

    /** Registers the receiver of messages. */
    public void receive(MessageReceiver messageReceiver) {
        endpoint.receive(messageReceiver);
    }

    @Override
    public CompletableFuture<byte[]> call(long member, int group, int kind, byte[] request, long timeoutMillis) {
        PeerLink link = links.get(member);
        return link == null
                ? CompletableFuture.failedFuture(
                        new TransportException("there is no other member " + Long.toHexString(member), true))
                : link.call(group, kind, request, timeoutMillis);
    }

    @Override
    public boolean send(long member, ByteBuf messages) {
        PeerLink link = links.get(member);
        if (link == null) {
            messages.release();
            return false;
        }
        return link.send(messages);
    }

    @Override
    public ByteBuf frame() {
        return Frame.messages(PooledByteBufAllocator.DEFAULT);
    }

    @Override
    public TransportMeters meters() {
        return endpoint.meters();
    }

    /** The thread that validates other nodes, which may write to the disk, and calls the listeners. */
    public Watched events() {
        return endpoint.events();
    }

    PeerEndpoint endpoint() {
        return endpoint;
    }

    /** Fails calls in flight and closes all connections. */
    @Override
    public void close() {
        endpoint.eventLoop()
                .submit(() -> links.values().forEach(PeerLink::close))
                .awaitUninterruptibly(PeerEndpoint.CLOSE_MILLIS_MAX);
        port.close();
        endpoint.close();
    }
}

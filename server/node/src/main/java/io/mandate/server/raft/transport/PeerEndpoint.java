package io.mandate.server.raft.transport;

import io.mandate.server.loop.Watched;
import io.mandate.server.loop.WatchedExecutor;
import io.mandate.server.meter.LineBudget;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.transport.PeerNetwork.CallHandler;
import io.mandate.server.raft.transport.PeerNetwork.MessageReceiver;
import io.mandate.server.tls.PortTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a node's incoming ({@link PeerPort}) and outgoing ({@link PeerLink}) peer connections share: the
 * node's identity, and the handlers for arriving messages, calls and connection events. Thread-safe.
 */
final class PeerEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(PeerEndpoint.class);

    /** How long each step of closing the transport waits for the event loop. */
    static final long CLOSE_MILLIS_MAX = 1_000;

    /** The kind of call that the transport answers itself, to show that a connection works, and how quickly. */
    static final int PING = 0;

    /** The destination of a call. */
    private record Destination(int group, int kind) {}

    private final PeerRules rules;
    private final @Nullable PortTls security;
    private final EventLoop eventLoop;
    private final ExecutorService eventThread;
    private final WatchedExecutor events;

    /**
     * Runs DNS lookups, with at most one thread for each link, so that a slow name server delays neither the loop nor
     * the other links.
     */
    private final ExecutorService lookups =
            Executors.newCachedThreadPool(new DefaultThreadFactory("peer-lookup", true));

    private final UnaryOperator<InetSocketAddress> resolver;
    private final Map<Destination, CallHandler> handlers = new ConcurrentHashMap<>();
    private final List<PeerListener> listeners = new CopyOnWriteArrayList<>();
    private final TransportMeters meters;
    private final LineBudget lines = new LineBudget();
    private volatile PeerHello hello;
    private volatile CallHandler joinHandler =
            request -> CompletableFuture.failedFuture(new TransportException("this node is starting"));
    private volatile MessageReceiver receiver = (from, messages) -> {};

    PeerEndpoint(
            PeerHello hello,
            PeerRules rules,
            @Nullable PortTls security,
            EventLoop eventLoop,
            UnaryOperator<InetSocketAddress> resolver,
            TransportMeters meters) {
        this.resolver = resolver;
        this.hello = hello;
        this.rules = rules;
        this.security = security;
        this.eventLoop = eventLoop;
        this.meters = meters;
        this.eventThread = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory("peer-events", true));
        this.events = new WatchedExecutor(eventThread);
    }

    void addListener(PeerListener listener) {
        listeners.add(listener);
    }

    void handle(int group, int kind, CallHandler handler) {
        handlers.put(new Destination(group, kind), handler);
    }

    void handleJoins(CallHandler handler) {
        joinHandler = handler;
    }

    void receive(MessageReceiver messageReceiver) {
        receiver = messageReceiver;
    }

    /** Looks up a host again. The result is unresolved if its name is unknown. */
    CompletableFuture<InetSocketAddress> resolve(InetSocketAddress address) {
        try {
            return CompletableFuture.supplyAsync(() -> resolver.apply(address), lookups);
        } catch (RejectedExecutionException closing) {
            return CompletableFuture.failedFuture(closing);
        }
    }

    void notifyListeners(Consumer<PeerListener> event) {
        try {
            events.execute(() -> listeners.forEach(event));
        } catch (RejectedExecutionException closing) {
            // the transport is closing
        }
    }

    CompletableFuture<Optional<String>> validate(PeerHello other) {
        return CompletableFuture.supplyAsync(() -> rules.rejectionReason(other), events);
    }

    Watched events() {
        return events;
    }

    PeerRules rules() {
        return rules;
    }

    CompletableFuture<byte[]> join(byte[] request) {
        return joinHandler.handle(request);
    }

    void received(long from, ByteBuf messages) {
        receiver.receive(from, messages);
    }

    void handleCall(Channel channel, int kind, long callId, ByteBuf frame, TransportMeters.Peer caller) {
        if (frame.readableBytes() < Frame.GROUP_BYTES) {
            throw new TransportException("a call of kind " + kind + " without a group");
        }
        int group = frame.readUnsignedShort();
        if (group >= hello.groups()) {
            throw new TransportException("a call to group " + group + ", of groups 0 to " + (hello.groups() - 1));
        }
        CallHandler handler = handlers.get(new Destination(group, kind));
        if (handler == null) {
            // The connection stays open: this node may be starting, and the connection also carries the messages.
            String reason = "no handler for calls of kind " + kind + " to group " + group;
            warnRefused(channel.remoteAddress(), reason);
            channel.writeAndFlush(Frame.text(channel.alloc(), Frame.KIND_FAILURE, callId, reason));
            return;
        }
        byte[] request = new byte[frame.readableBytes()];
        frame.readBytes(request);
        handler.handle(request).whenComplete((response, failure) -> {
            ByteBuf sent = response == null
                    ? failureFrame(channel, callId, failure)
                    : responseFrame(channel, kind, callId, response);
            caller.sent(sent.readableBytes());
            channel.writeAndFlush(sent);
        });
    }

    private static ByteBuf responseFrame(Channel channel, int kind, long callId, byte[] response) {
        try {
            return Frame.bytes(channel.alloc(), Frame.KIND_RESPONSE, kind, callId, response);
        } catch (TransportException tooLarge) {
            return failureFrame(channel, callId, tooLarge);
        }
    }

    private static ByteBuf failureFrame(Channel channel, long callId, @Nullable Throwable failure) {
        String reason = failure == null ? "there is no response" : String.valueOf(failure.getMessage());
        return Frame.text(channel.alloc(), Frame.KIND_FAILURE, callId, reason);
    }

    /**
     * Logs a malformed message, an error of this node, or the loss of a connection; the caller closes the connection.
     */
    void rejected(Object from, Throwable cause) {
        if (isLossOfConnection(cause)) {
            LOG.debug("peer-connection-broken from={} cause={}", from, Quoted.of(cause.getMessage()));
            return;
        }
        Throwable unwrapped = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (unwrapped instanceof RejectedExecutionException && eventThread.isShutdown()) {
            // a peer has connected while the transport is closing
            return;
        }
        if (unwrapped instanceof FrameChecksums.DamageException) {
            meters.frameDamaged();
            lines.take(System.nanoTime())
                    .ifPresent(suppressed -> LOG.warn(
                            "peer-frame-damaged from={} cause={} suppressed={} remedy=\"if this recurs, check the"
                                    + " network between the nodes, and their memory\"",
                            from,
                            Quoted.of(unwrapped.getMessage()),
                            suppressed));
        } else if (unwrapped instanceof TransportException
                || unwrapped instanceof IllegalArgumentException
                || unwrapped instanceof IOException) {
            warnRefused(from, String.valueOf(unwrapped.getMessage()));
        } else {
            lines.take(System.nanoTime())
                    .ifPresent(suppressed ->
                            LOG.error("peer-connection-failed from={} suppressed={}", from, suppressed, unwrapped));
        }
    }

    /**
     * Whether the peer has reset its connection, as when it is killed. An error of TLS is an IOException too, but not a
     * loss.
     */
    private static boolean isLossOfConnection(Throwable cause) {
        return cause instanceof IOException && !(cause instanceof SSLException);
    }

    private void warnRefused(Object from, String reason) {
        lines.take(System.nanoTime())
                .ifPresent(suppressed -> LOG.warn(
                        "peer-message-refused from={} reason={} suppressed={}", from, Quoted.of(reason), suppressed));
    }

    PeerHello hello() {
        return hello;
    }

    void announce(String peerUrl) {
        PeerHello own = hello;
        hello = new PeerHello(
                own.versions(),
                own.clusterId(),
                own.memberId(),
                own.groups(),
                own.incarnation(),
                own.peerUrl().isEmpty() ? "" : peerUrl);
    }

    @Nullable
    PortTls security() {
        return security;
    }

    EventLoop eventLoop() {
        return eventLoop;
    }

    TransportMeters meters() {
        return meters;
    }

    /** Ends the threads, after the connections are closed. */
    void close() {
        eventThread.shutdown();
        lookups.shutdown();
    }
}

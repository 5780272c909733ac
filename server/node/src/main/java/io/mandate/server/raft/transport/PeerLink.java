package io.mandate.server.raft.transport;

import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.transport.PeerHello.VersionsApartException;
import io.mandate.server.retry.DoublingDelay;
import io.mandate.server.tls.PortTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.Future;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one other node, established in advance and again after every loss. Calls fail at once while there
 * is none, so that no thread waits for a handshake while it holds a lock. Thread-safe.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /**
     * The size of the outbound buffer. Once it is full, calls are refused until it has drained below half, so that a
     * slow peer uses bounded memory.
     */
    private static final int OUTBOUND_BYTES_MAX = MemoryBudget.ofThisJvm().peerBytesMax();

    /** The maximum number of calls in flight, which is more than a node has under full load. */
    private static final int CALLS_MAX = 16_384;

    private static final int CONNECT_MILLIS_MAX = 1_000;

    /**
     * The timeout of the handshake. The other machine's kernel accepts a connection even if its node is stopping or
     * paused, and will never respond.
     */
    private static final int WELCOME_MILLIS_MAX = 5_000;

    /** The interval of pings, which measure the round trip, and keep an idle connection from looking silent. */
    private static final int PING_INTERVAL_MILLIS = 1_000;

    /** The call id of pings, which no other call has. */
    private static final long PING_ID = 0;

    /**
     * The connection is replaced after two periods of this length without a response. One period is not enough, because
     * it may have passed while this node was paused. TCP alone keeps a connection to a host that is gone for a quarter
     * of an hour, and retries only every two minutes.
     */
    private static final int SILENCE_MILLIS_MAX = 5_000;

    private static final DoublingDelay BACKOFF_MILLIS = new DoublingDelay(20, 500);

    /** The extra delay before a rejected node connects again. It is long because an operator must usually act first. */
    private static final int BACKOFF_REFUSED_MILLIS = 2_000;

    /** A call that waits for its response. */
    private record Call(CompletableFuture<byte[]> response, Future<?> timeout) {}

    private final PeerEndpoint endpoint;
    private final Collection<PeerLink> links;
    private final long member;
    private final TransportMeters.Peer meters;

    /** The member's possible addresses, which are tried in turn. */
    private volatile List<InetSocketAddress> addresses;

    private final Map<Long, Call> pending = new ConcurrentHashMap<>();
    private final AtomicLong nextCallId = new AtomicLong();
    private volatile @Nullable Channel establishedChannel;

    /** The latest connection, established or not. */
    private @Nullable Channel latestChannel;

    private String latestHostAndPort = "";

    /** The hello of the node that accepted the latest handshake. */
    private volatile @Nullable PeerHello reached;

    private volatile boolean closed;
    private int failures;

    /** The member and its latest address, for the log. */
    private volatile String peer;

    /** @param links all links of this node */
    PeerLink(PeerEndpoint endpoint, Collection<PeerLink> links, long member, List<InetSocketAddress> addresses) {
        this.endpoint = endpoint;
        this.links = links;
        this.member = member;
        this.meters = endpoint.meters().add(member);
        this.addresses = addresses;
        this.peer = name(addresses.get(0));
    }

    /** Uses other addresses from the next connection on. */
    void useAddresses(List<InetSocketAddress> others) {
        addresses = others;
    }

    private String name(InetSocketAddress address) {
        return Long.toHexString(member) + "@" + hostAndPort(address);
    }

    /**
     * Returns the host name and the port. The IP address would not do, because several members may share a proxy that
     * tells them apart by name.
     */
    private static String hostAndPort(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    private boolean isOpenTo(InetSocketAddress address) {
        return latestChannel != null
                && latestChannel.isOpen()
                && latestHostAndPort.equalsIgnoreCase(hostAndPort(address));
    }

    boolean isConnected() {
        Channel channel = establishedChannel;
        return channel != null && channel.isActive();
    }

    /** Whether the connection leads to a process with this hello. */
    boolean reaches(PeerHello process) {
        return isConnected() && process.equals(reached);
    }

    /** Gives up the connection, and tries the addresses again from the first. */
    void reconnect() {
        Channel channel = establishedChannel;
        if (channel != null) {
            channel.close();
        }
    }

    /** Looks up the member's next address and connects to it. Must be called on the event loop. */
    void connect() {
        if (closed) {
            return;
        }
        List<InetSocketAddress> candidates = addresses;
        InetSocketAddress address = candidates.get(failures % candidates.size());
        peer = name(address);
        endpoint.resolve(address).thenAcceptAsync(this::connectTo, endpoint.eventLoop());
    }

    private void connectTo(InetSocketAddress address) {
        if (closed) {
            return;
        }
        if (address.isUnresolved()) {
            if (failures == 0) {
                LOG.warn("peer-unresolved peer={}", peer);
            }
            connectLater(backoffMillis());
            return;
        }
        if (links.stream().anyMatch(link -> link.isOpenTo(address))) {
            // Another link is already open to this address, as when a replaced member and its successor share it.
            // Whichever runs there would mistake a second connection for one from a copy of this node.
            connectLater(backoffMillis());
            return;
        }
        ChannelFuture connection = new Bootstrap()
                .group(endpoint.eventLoop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .option(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(OUTBOUND_BYTES_MAX / 2, OUTBOUND_BYTES_MAX))
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        FrameDecoder decoder = new FrameDecoder();
                        PortTls security = endpoint.security();
                        if (security != null) {
                            channel.pipeline().addLast(security.connecting(channel, address));
                        }
                        channel.pipeline().addLast(decoder, new ResponseReader(decoder));
                    }
                })
                .connect(address);
        latestChannel = connection.channel();
        latestHostAndPort = hostAndPort(address);
        connection.addListener(result -> {
            if (!result.isSuccess()) {
                boolean portClosed = result.cause() instanceof ConnectException
                        && !(result.cause() instanceof ConnectTimeoutException);
                if (portClosed) {
                    endpoint.notifyListeners(listener -> listener.portClosed(member));
                }
                connectLater(backoffMillis());
            }
        });
    }

    /** Counts a failure, so that the next attempt uses the next address, and returns the delay before that attempt. */
    private int backoffMillis() {
        int millis = (int) BACKOFF_MILLIS.after(failures);
        failures = (failures + 1) & Integer.MAX_VALUE;
        return millis + ThreadLocalRandom.current().nextInt(millis / 2 + 1);
    }

    private void connectLater(int millis) {
        if (!closed) {
            endpoint.eventLoop().schedule(this::connect, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Sends messages if the connection keeps up; else they are lost, and Raft sends what is missing again. */
    boolean send(ByteBuf messages) {
        Channel channel = establishedChannel;
        if (channel == null || !channel.isWritable()) {
            meters.sendFailed();
            messages.release();
            return false;
        }
        Frame.finish(messages);
        meters.sent(messages.readableBytes());
        channel.writeAndFlush(messages, channel.voidPromise());
        return true;
    }

    CompletableFuture<byte[]> call(int group, int kind, byte[] request, long timeoutMillis) {
        Channel channel = establishedChannel;
        if (channel == null || !channel.isWritable() || pending.size() >= CALLS_MAX) {
            meters.sendFailed();
            return CompletableFuture.failedFuture(new TransportException(
                    channel == null ? "not connected to " + peer : "too much is waiting to be sent to " + peer, true));
        }
        long id = nextCallId.incrementAndGet();
        ByteBuf frame = Frame.call(channel.alloc(), kind, id, group, request);
        meters.sent(frame.readableBytes());
        Future<?> timeout = endpoint.eventLoop()
                .schedule(
                        () -> fail(id, peer + " did not answer within " + timeoutMillis + " ms"),
                        timeoutMillis,
                        TimeUnit.MILLISECONDS);
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        pending.put(id, new Call(response, timeout));
        channel.writeAndFlush(frame).addListener(result -> {
            if (!result.isSuccess()) {
                meters.sendFailed();
                fail(id, "sending to " + peer + " failed: " + result.cause());
            }
        });
        if (establishedChannel != channel) {
            // The connection was lost in between, and its calls may have been failed before this one was registered.
            fail(id, "connection to " + peer + " lost");
        }
        return response;
    }

    private void fail(long id, String reason) {
        Call call = pending.remove(id);
        if (call != null) {
            call.timeout().cancel(false);
            call.response().completeExceptionally(new TransportException(reason));
        }
    }

    /** Closes the connection for good, and fails the pending calls. Must be called on the event loop. */
    void close() {
        closed = true;
        Channel channel = latestChannel;
        if (channel != null) {
            channel.close();
        }
        pending.keySet().forEach(id -> fail(id, "this node is stopping"));
    }

    private final class SilenceDetector extends IdleStateHandler {
        SilenceDetector() {
            super(SILENCE_MILLIS_MAX, 0, 0, TimeUnit.MILLISECONDS);
        }

        @Override
        protected void channelIdle(ChannelHandlerContext context, IdleStateEvent silence) {
            if (!silence.isFirst()) {
                LOG.info("peer-silent peer={} after-millis={}", peer, 2 * SILENCE_MILLIS_MAX);
                context.close();
            }
        }
    }

    private final class ResponseReader extends SimpleChannelInboundHandler<ByteBuf> {
        private final FrameDecoder decoder;
        private final CompletableFuture<Void> established = new CompletableFuture<>();
        private boolean welcomed;
        private boolean refused;
        private boolean pinging;
        private long pingNanos;

        ResponseReader(FrameDecoder decoder) {
            this.decoder = decoder;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.executor()
                    .schedule(
                            () -> {
                                if (establishedChannel != context.channel()
                                        && context.channel().isActive()) {
                                    LOG.info("peer-silent peer={} after-millis={}", peer, WELCOME_MILLIS_MAX);
                                    context.close();
                                }
                            },
                            WELCOME_MILLIS_MAX,
                            TimeUnit.MILLISECONDS);
            context.writeAndFlush(Frame.hello(context.alloc(), Frame.KIND_HELLO, endpoint.hello()));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            meters.received(frame.readableBytes() + Frame.LENGTH_BYTES);
            byte kind = frame.readByte();
            int type = frame.readUnsignedByte();
            long id = frame.readLong();
            if (kind == Frame.KIND_WELCOME && !welcomed) {
                welcomed = true;
                FrameChecksums.requireSealed(type, id);
                welcome(context.channel(), frame, id);
            } else if (kind == Frame.KIND_REFUSED && !welcomed) {
                String reason = Frame.text(frame);
                refuse(context.channel(), reason);
                if (id == Frame.REMOVED) {
                    endpoint.notifyListeners(listener -> listener.removed(reason));
                } else if (id == Frame.COPY) {
                    endpoint.notifyListeners(listener -> listener.refusedAsCopy(reason));
                }
            } else if (kind == Frame.KIND_PRESENT && welcomed) {
                // Through the channel, so that the frame gets its checksums.
                established.thenRun(() ->
                        context.channel().writeAndFlush(Frame.begin(context.alloc(), Frame.KIND_PRESENT, 0, 0, 0)));
            } else if (establishedChannel == context.channel()) {
                handleResponse(context.channel(), kind, id, frame);
            } else {
                throw new TransportException("a frame of kind " + kind + " where none is expected");
            }
        }

        /** The other node has accepted this one, which now validates it in turn. No other message is sent before. */
        private void welcome(Channel channel, ByteBuf frame, long highest) {
            PeerHello hello;
            try {
                hello = PeerHello.read(frame, highest, endpoint.hello().versions());
            } catch (VersionsApartException apart) {
                refuse(channel, String.valueOf(apart.getMessage()));
                return;
            }
            if (hello.memberId() != member) {
                refuse(
                        channel,
                        "member " + Long.toHexString(hello.memberId()) + " is at this address, instead of member "
                                + Long.toHexString(member) + ": check the peer URLs of both");
                return;
            }
            // The other node may send at once, while this one still validates it.
            decoder.handshakeDone();
            channel.pipeline().addLast(new FrameChecksums());
            endpoint.validate(hello)
                    .whenComplete((rejection, failure) -> channel.eventLoop().execute(() -> {
                        if (failure != null) {
                            refuse(channel, String.valueOf(failure.getMessage()));
                        } else if (rejection.isPresent()) {
                            refuse(channel, rejection.get());
                        } else if (channel.isActive()) {
                            failures = 0;
                            reached = hello;
                            establishedChannel = channel;
                            established.complete(null);
                            meters.connected();
                            pingLater(channel);
                            channel.pipeline().addFirst(new SilenceDetector());
                            LOG.info("peer-connected peer={} versions={}", peer, hello.versions());
                            endpoint.notifyListeners(listener -> listener.connected(member));
                        }
                    }));
        }

        /**
         * Schedules the next ping. Only one is in flight at a time, so the round trip is measured correctly even if it
         * is longer than the interval.
         */
        private void pingLater(Channel channel) {
            Runnable ping = () -> {
                if (channel.isActive()) {
                    ByteBuf frame = Frame.call(channel.alloc(), PeerEndpoint.PING, PING_ID, 0, new byte[0]);
                    meters.sent(frame.readableBytes());
                    pinging = true;
                    pingNanos = System.nanoTime();
                    channel.writeAndFlush(frame);
                }
            };
            channel.eventLoop().schedule(ping, PING_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void refuse(Channel channel, String reason) {
            refused = true;
            LOG.warn("peer-refused peer={} reason={}", peer, Quoted.of(reason));
            endpoint.notifyListeners(listener -> listener.refused(member, reason));
            channel.close();
        }

        private void handleResponse(Channel channel, byte kind, long id, ByteBuf frame) {
            if (kind != Frame.KIND_RESPONSE && kind != Frame.KIND_FAILURE) {
                throw new TransportException("a frame of kind " + kind + " where a response is expected");
            }
            if (id == PING_ID && pinging) {
                pinging = false;
                meters.roundTrips().observeNanos(System.nanoTime() - pingNanos);
                pingLater(channel);
                return;
            }
            Call call = pending.remove(id);
            if (call == null) {
                return; // it has timed out
            }
            call.timeout().cancel(false);
            if (kind == Frame.KIND_FAILURE) {
                call.response().completeExceptionally(new TransportException(Frame.text(frame)));
                return;
            }
            byte[] response = new byte[frame.readableBytes()];
            frame.readBytes(response);
            call.response().complete(response);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            boolean wasEstablished = establishedChannel == context.channel();
            if (wasEstablished) {
                establishedChannel = null;
                meters.disconnected();
                pending.keySet().forEach(id -> fail(id, "connection to " + peer + " lost"));
                LOG.info("peer-connection-lost peer={}", peer);
                endpoint.notifyListeners(listener -> listener.connectionLost(member));
            }
            if (wasEstablished && !closed) {
                connect();
            } else {
                connectLater(backoffMillis() + (refused ? BACKOFF_REFUSED_MILLIS : 0));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            endpoint.rejected(peer, cause);
            context.close();
        }
    }
}

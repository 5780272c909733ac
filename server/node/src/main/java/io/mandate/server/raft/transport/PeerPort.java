package io.mandate.server.raft.transport;

import static java.util.Objects.requireNonNull;

import io.mandate.server.files.AcceptGate;
import io.mandate.server.files.DescriptorReserve;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.transport.PeerHello.VersionsApartException;
import io.mandate.server.raft.transport.Rivals.Newcomer;
import io.mandate.server.tls.CertificateNames;
import io.mandate.server.tls.PortTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for other nodes. A connection that does not start with the hello of a member of this cluster is rejected
 * with the reason, and closed.
 *
 * <p>A member has one connection at a time. A process gives up its connection before it makes another, so if the first
 * one still answers, two processes have the member's disk, and could vote twice. {@link Rivals} decides between them.
 */
final class PeerPort {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

    /** How long a connection may take to send its hello. */
    private static final int HELLO_MILLIS_MAX = 5_000;

    /**
     * How long a member's existing connection may take to answer a probe, when a second connection claims to be that
     * member.
     */
    private static final int PRESENT_MILLIS_MAX = 2_000;

    /** The most connections, of members and others: a few hundred times what a cluster needs. */
    private static final int CONNECTIONS_MAX = 1_024;

    private final PeerEndpoint endpoint;
    private final Rivals rivals;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /** The connected members' connections. Used on the event loop only. */
    private final Map<Channel, RequestReader> members = new HashMap<>();

    private @Nullable Channel listening;

    PeerPort(PeerEndpoint endpoint, Rivals rivals) {
        this.rivals = rivals;
        this.endpoint = endpoint;
    }

    void listen(InetSocketAddress address) throws IOException {
        ChannelFactory<ServerChannel> gated = () -> AcceptGate.on(
                new NioServerSocketChannel(),
                DescriptorReserve.BEYOND_PEERS,
                (from, reason) -> endpoint.rejected(from, new TransportException(reason)));
        try {
            listening = new ServerBootstrap()
                    .group(endpoint.eventLoop())
                    .channelFactory(gated)
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childOption(ChannelOption.TCP_NODELAY, true)
                    // Ends the connections that the other side gave up while it was cut off.
                    .childOption(ChannelOption.SO_KEEPALIVE, true)
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            if (connections.size() >= CONNECTIONS_MAX) {
                                endpoint.rejected(
                                        channel.remoteAddress(),
                                        new TransportException(
                                                "the limit of " + CONNECTIONS_MAX + " connections is reached"));
                                channel.close();
                                return;
                            }
                            FrameDecoder decoder = new FrameDecoder();
                            PortTls security = endpoint.security();
                            if (security != null) {
                                channel.pipeline().addLast(security.accepted(channel));
                            }
                            channel.pipeline()
                                    .addLast(
                                            new FlushConsolidationHandler(
                                                    FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES,
                                                    true),
                                            decoder,
                                            new RequestReader(decoder));
                            connections.add(channel);
                        }
                    })
                    .bind(address)
                    .sync()
                    .channel();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while opening the peer port " + address, interrupted);
        } catch (Exception failed) {
            // Netty throws the checked BindException undeclared.
            throw new IOException("cannot listen for peers on " + address + ": " + failed.getMessage(), failed);
        }
    }

    void close() {
        if (listening != null) {
            // The JDK frees the port only at the loop's next select, so this waits for a scheduled task, which runs
            // after that select.
            EventLoop loop = listening.eventLoop();
            Promise<Boolean> freed = loop.newPromise();
            listening.close().addListener(closed -> loop.schedule(() -> freed.setSuccess(true), 0, TimeUnit.SECONDS));
            freed.awaitUninterruptibly(PeerEndpoint.CLOSE_MILLIS_MAX);
        }
        connections.close().awaitUninterruptibly(PeerEndpoint.CLOSE_MILLIS_MAX);
    }

    /**
     * Closes the connections of all members that are not in {@code connectable}. A removed member is told of its
     * removal when it connects again. Must be called on the event loop.
     */
    void retain(Set<Long> connectable) {
        members.entrySet().stream()
                .filter(connection -> !connectable.contains(connection.getValue().member))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(Channel::close);
    }

    /** Returns the existing connections with the same member id and disk as a hello. */
    private List<Channel> rivalsOf(PeerHello hello) {
        return members.entrySet().stream()
                .filter(connection -> connection.getValue().isOf(hello))
                .map(Map.Entry::getKey)
                .toList();
    }

    private PeerHello helloOf(Channel connection) {
        return requireNonNull(requireNonNull(members.get(connection)).accepted);
    }

    private void replace(Channel rival, PeerHello member) {
        rivals.replaced(helloOf(rival), member);
        rival.close();
    }

    private final class RequestReader extends SimpleChannelInboundHandler<ByteBuf> {
        private final FrameDecoder decoder;
        private boolean handshakeStarted;

        /** Whether the other node's first frame is sealed, so that it expects a seal on the answer. */
        private boolean sealed;

        /** The member that is connected, 0 before the handshake. */
        private long member;

        /** The connected member's hello; null before the handshake. */
        private @Nullable PeerHello accepted;

        /** The answer to the latest {@link Frame#KIND_PRESENT}. */
        private CompletableFuture<Boolean> present = CompletableFuture.completedFuture(false);

        private TransportMeters.Peer meters = endpoint.meters().unknown();

        RequestReader(FrameDecoder decoder) {
            this.decoder = decoder;
        }

        /**
         * Returns the member's meters. The lookup is repeated until it succeeds, because a new member may connect
         * before this node has learnt of it.
         */
        private TransportMeters.Peer meters() {
            if (meters == endpoint.meters().unknown()) {
                meters = endpoint.meters().of(member);
            }
            return meters;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.executor()
                    .schedule(
                            () -> {
                                if (!handshakeStarted) {
                                    context.close();
                                }
                            },
                            HELLO_MILLIS_MAX,
                            TimeUnit.MILLISECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            meters().received(frame.readableBytes() + Frame.LENGTH_BYTES);
            byte kind = frame.readByte();
            int type = frame.readUnsignedByte();
            long id = frame.readLong();
            if (kind == Frame.KIND_HELLO && !handshakeStarted) {
                handshakeStarted = true;
                FrameChecksums.requireSealed(type, id);
                sealed = type == FrameChecksums.SEALED;
                handshake(context, frame, id);
            } else if (kind == Frame.KIND_JOIN && !handshakeStarted) {
                handshakeStarted = true;
                sealed = type == FrameChecksums.SEALED;
                join(context, frame);
            } else if (member != 0 && kind == Frame.KIND_MESSAGES) {
                endpoint.received(member, frame);
            } else if (member != 0 && kind == Frame.KIND_CALL) {
                endpoint.handleCall(context.channel(), type, id, frame, meters());
            } else if (member != 0 && kind == Frame.KIND_PRESENT) {
                present.complete(true);
            } else {
                throw new TransportException("a frame of kind " + kind + " where none is expected");
            }
        }

        /**
         * With mutual TLS, throws unless the connection's certificate belongs to a member. The connection is then
         * closed without sending a reason.
         */
        private void requireCertified(ChannelHandlerContext context, @Nullable PeerHello hello) {
            PortTls security = endpoint.security();
            if (security == null || !security.isMutual()) {
                return;
            }
            X509Certificate certificate = CertificateNames.certificateOf(
                            context.pipeline().get(SslHandler.class).engine().getSession())
                    .orElseThrow();
            if (!endpoint.rules().isCertified(host -> CertificateNames.isValidFor(certificate, host), hello)) {
                throw new TransportException("its certificate, of " + certificate.getSubjectX500Principal()
                        + ", is not valid for the host in the member's peer URL: add that host to the certificate's"
                        + " alternative names, or correct the URL");
            }
        }

        private void join(ChannelHandlerContext context, ByteBuf frame) {
            requireCertified(context, null);
            if (!sealed) {
                // The cluster would give the node a member's place, and then refuse its hello.
                reject(context, 0, "the node that asks to join" + PeerHello.OBSOLETE);
                return;
            }
            byte[] request = new byte[frame.readableBytes()];
            frame.readBytes(request);
            endpoint.join(request)
                    .whenComplete((response, failure) -> context.writeAndFlush(first(
                                    response == null
                                            ? Frame.text(
                                                    context.alloc(),
                                                    Frame.KIND_FAILURE,
                                                    0,
                                                    String.valueOf(failure.getMessage()))
                                            : Frame.bytes(context.alloc(), Frame.KIND_RESPONSE, 0, 0, response)))
                            .addListener(ChannelFutureListener.CLOSE));
        }

        private ByteBuf first(ByteBuf frame) {
            return sealed ? FrameChecksums.sealed(frame) : frame;
        }

        private void handshake(ChannelHandlerContext context, ByteBuf frame, long highest) {
            try {
                PeerHello hello =
                        PeerHello.read(frame, highest, endpoint.hello().versions());
                requireCertified(context, hello);
                refuseIfClone(context, hello);
            } catch (VersionsApartException apart) {
                requireCertified(context, null);
                String reason = String.valueOf(apart.getMessage());
                reject(context, apart.member(), reason);
                if (apart.member() != 0) {
                    // An obsolete node may close this node's connections without a reason, so the refusal is reported
                    // here. A node with an empty disk must learn that the cluster exists, or it would bootstrap
                    // another.
                    endpoint.notifyListeners(listener -> listener.refused(apart.member(), reason));
                }
            }
        }

        private boolean isOf(PeerHello other) {
            PeerHello own = accepted;
            return own != null
                    && own.clusterId() == other.clusterId()
                    && own.memberId() == other.memberId()
                    && own.incarnation().equals(other.incarnation());
        }

        /** Asks whether a process still uses this connection. Completes on the event loop. */
        private CompletableFuture<Boolean> isInUse(Channel channel) {
            if (present.isDone()) {
                CompletableFuture<Boolean> answer = new CompletableFuture<>();
                present = answer;
                channel.eventLoop().schedule(() -> answer.complete(false), PRESENT_MILLIS_MAX, TimeUnit.MILLISECONDS);
                channel.writeAndFlush(Frame.begin(channel.alloc(), Frame.KIND_PRESENT, 0, 0, 0));
            }
            return present;
        }

        /**
         * Refuses the connection if another running process has a better claim to the same member id, and otherwise
         * validates it. This check comes first, because validation stores the peer URL that the other node claims.
         */
        private void refuseIfClone(ChannelHandlerContext context, PeerHello hello) {
            context.channel().config().setAutoRead(false);
            Channel first = rivalsOf(hello).stream().findFirst().orElse(null);
            RequestReader rival = members.get(first);
            if (first == null || rival == null) {
                validate(context, hello);
                return;
            }
            PeerHello connected = helloOf(first);
            String reason = "member " + Long.toHexString(hello.memberId()) + " is running already, from "
                    + first.remoteAddress() + " with the peer URL '" + connected.peerUrl() + "': a second process has"
                    + " a copy of its data directory. The member is the one at the URL in 'mandate member list'";
            rival.isInUse(first)
                    .thenCompose(inUse ->
                            inUse ? rivals.judge(connected, hello) : CompletableFuture.completedFuture(Newcomer.MEMBER))
                    .thenAccept(newcomer -> {
                        switch (newcomer) {
                            case MEMBER -> validate(context, hello);
                            case SUSPECT -> reject(context, hello.memberId(), reason);
                            case COPY -> reject(context, hello.memberId(), reason, Frame.COPY);
                        }
                    });
        }

        /**
         * Validation may write to disk, so it does not run on the event loop; nothing is read from the connection
         * meanwhile.
         */
        private void validate(ChannelHandlerContext context, PeerHello hello) {
            endpoint.validate(hello)
                    .whenComplete((rejection, failure) -> context.executor().execute(() -> {
                        if (failure != null || rejection.isPresent()) {
                            String reason = failure != null ? String.valueOf(failure.getMessage()) : rejection.get();
                            reject(context, hello.memberId(), reason);
                        } else {
                            decoder.handshakeDone();
                            member = hello.memberId();
                            accepted = hello;
                            rivalsOf(hello).forEach(rival -> replace(rival, hello));
                            members.put(context.channel(), this);
                            context.channel().closeFuture().addListener(closed -> members.remove(context.channel()));
                            context.writeAndFlush(Frame.hello(context.alloc(), Frame.KIND_WELCOME, endpoint.hello()));
                            context.pipeline().addLast(new FrameChecksums());
                            context.channel().config().setAutoRead(true);
                        }
                    }));
        }

        /** @param rejected the member's id, 0 if it is unknown */
        private void reject(ChannelHandlerContext context, long rejected, String reason) {
            reject(context, rejected, reason, endpoint.rules().isRemoved(rejected) ? Frame.REMOVED : 0);
        }

        private void reject(ChannelHandlerContext context, long rejected, String reason, long id) {
            LOG.warn(
                    "peer-rejected from={} member={} reason={}",
                    context.channel().remoteAddress(),
                    rejected == 0 ? "unknown" : Long.toHexString(rejected),
                    Quoted.of(reason));
            context.writeAndFlush(first(Frame.text(context.alloc(), Frame.KIND_REFUSED, id, reason)))
                    .addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            present.complete(false);
            context.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            endpoint.rejected(context.channel().remoteAddress(), cause);
            context.close();
        }
    }
}

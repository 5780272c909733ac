package io.mandate.server.tls;

import static io.mandate.server.tls.PacedSslHandler.ITERATION_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A port and a client that reads everything at once, on a loop that the test turns. */
class PacedSslHandlerTest {
    private static final int ANSWER_BYTES = 1_500_000;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ManualIoEventLoop loop = new ManualIoEventLoop(Thread.currentThread(), LocalIoHandler.newFactory());
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final byte[] answer = new byte[ANSWER_BYTES];
    private PortTls port;
    private Channel connection;

    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(answer);
        Path own = CertifiedKey.selfSigned("node", List.of("node")).write(directory.resolve("own"));
        port = new PortTls("client", TlsOptions.mutual(own, own, own), directory, List.of());
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        SslHandler tls = port.accepted(channel);
                        tls.setHandshakeTimeoutMillis(0);
                        tls.handshakeFuture().addListener(shaken -> accepted.complete(channel));
                        channel.pipeline().addLast(tls);
                    }
                })
                .bind(LocalAddress.ANY);
        iterateUntil(bound::isDone);
        new Bootstrap()
                .group(loop)
                .channel(LocalChannel.class)
                .handler(new Client())
                .connect(bound.channel().localAddress());
        iterateUntil(accepted::isDone);
        connection = accepted.join();
        // The client may read its session ticket on another thread, and decrypts nothing until then.
        connection.writeAndFlush(Unpooled.copiedBuffer(answer, 0, 1));
        iterateUntil(() -> received.size() == 1);
        received.reset();
    }

    @AfterEach
    void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        iterateUntil(loop::isTerminated);
        port.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000, ANSWER_BYTES})
    void anIterationEncryptsOnlyAPieceOfALargeAnswer(int writeBytes) {
        for (int offset = 0; offset < ANSWER_BYTES; offset += writeBytes) {
            connection.write(Unpooled.copiedBuffer(answer, offset, writeBytes));
        }
        ChannelFuture end = connection.writeAndFlush(Unpooled.EMPTY_BUFFER);

        // The writes above were the first iteration.
        for (int iterations = 2; received.size() < ANSWER_BYTES && iterations < 100; iterations++) {
            assertThat(end.isDone()).isFalse();
            iterate();
            assertThat(received.size()).isLessThanOrEqualTo(iterations * ITERATION_BYTES_MAX);
        }

        assertThat(received.toByteArray()).isEqualTo(answer);
        assertThat(end.isSuccess()).isTrue();
    }

    @Test
    void aSmallAnswerWaitsForNoIteration() {
        ChannelFuture written = connection.writeAndFlush(Unpooled.copiedBuffer(answer, 0, 100));

        assertThat(written.isSuccess()).isTrue();
    }

    @Test
    void theConnectionIsNotWritableWhileMuchWaits() {
        ChannelFuture written = connection.writeAndFlush(Unpooled.copiedBuffer(answer));
        assertThat(connection.isWritable()).isFalse();

        iterateUntil(written::isDone);
        assertThat(connection.isWritable()).isTrue();
    }

    @Test
    void anOrderlyCloseSendsWhatWaits() {
        ChannelFuture written = connection.writeAndFlush(Unpooled.copiedBuffer(answer));
        connection.close();
        iterateUntil(written::isDone);

        assertThat(written.isSuccess()).isTrue();
    }

    @Test
    void aLostConnectionReleasesWhatWaits() {
        ByteBuf bytes = Unpooled.copiedBuffer(answer);
        ChannelFuture written = connection.writeAndFlush(bytes);
        connection.pipeline().firstContext().close();
        iterateUntil(written::isDone);

        assertThat(written.isSuccess()).isFalse();
        assertThat(bytes.refCnt()).isZero();
    }

    /** With a limit for its tasks, as a node's loop has, it runs only the timers that were due at the beginning. */
    private void iterate() {
        loop.run(TimeUnit.MILLISECONDS.toNanos(10), TIMEOUT_NANOS);
    }

    private void iterateUntil(BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - startNanos).isLessThan(TIMEOUT_NANOS);
            iterate();
        }
    }

    private final class Client extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            SslHandler tls = port.connecting(context.channel(), InetSocketAddress.createUnresolved("node", 2379));
            tls.setHandshakeTimeoutMillis(0);
            context.pipeline().addFirst(tls);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            received.writeBytes(ByteBufUtil.getBytes(bytes));
        }
    }
}

package io.mandate.server.http.port;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SmallWritesTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new SmallWrites());

    private List<String> sent() {
        List<String> sent = new ArrayList<>();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            sent.add(next.toString(US_ASCII));
            next.release();
        }
        return sent;
    }

    @Test
    void smallBuffersAreJoinedAroundALargeOne() {
        String large = "x".repeat(SmallWrites.SMALL_BYTES_MAX + 1);
        List<ByteBuf> buffers = Stream.of("a", "b", large, "c", "d")
                .map(text -> Unpooled.copiedBuffer(text, US_ASCII))
                .toList();
        List<ChannelFuture> writes = buffers.stream().map(channel::write).toList();
        assertThat(writes).noneMatch(ChannelFuture::isDone);

        channel.flush();

        assertThat(sent()).containsExactly("ab", large, "cd");
        assertThat(writes).allMatch(ChannelFuture::isSuccess);
        assertThat(buffers).allMatch(buffer -> buffer.refCnt() == 0);
    }

    @Test
    void smallBuffersFillTheConnectionAsLargeOnesDo() {
        int bytesMax = channel.config().getWriteBufferHighWaterMark() + SmallWrites.WAITING_BYTES_MAX;
        for (int bytes = 0; bytes < bytesMax; bytes += 100) {
            var _ = channel.write(Unpooled.wrappedBuffer(new byte[100]));
        }
        assertThat(channel.isWritable()).isFalse();
        channel.finishAndReleaseAll();
    }

    @Test
    void whatWaitsWhenTheConnectionClosesFailsAndIsReleased() {
        ByteBuf buffer = Unpooled.copiedBuffer("a", US_ASCII);
        ChannelFuture write = channel.write(buffer);

        channel.close().syncUninterruptibly();

        assertThat(write.cause()).isInstanceOf(ClosedChannelException.class);
        assertThat(buffer.refCnt()).isZero();
    }
}

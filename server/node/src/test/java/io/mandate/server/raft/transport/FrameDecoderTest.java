package io.mandate.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** A length is validated on arrival, before the decoder waits for the announced bytes. */
class FrameDecoderTest {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private final EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());

    private void assertRefused(int length) {
        assertThatThrownBy(() -> channel.writeInbound(Unpooled.buffer().writeInt(length)))
                .hasCauseInstanceOf(TransportException.class)
                .hasMessageContaining("a frame of");
    }

    @Test
    void beforeTheHandshakeOnlyASmallFrameIsAccepted() {
        assertRefused(Frame.FIRST_BYTES_MAX + 1);
    }

    @Test
    void afterTheHandshakeALargeFrameIsAcceptedUpToTheLimit() {
        ByteBuf large = Frame.bytes(HEAP, Frame.KIND_MESSAGES, 0, 0, new byte[Frame.FIRST_BYTES_MAX + 1]);
        assertThat(withChecksums().writeInbound(new FrameChecksums().prefixed(large)))
                .isTrue();
        ByteBuf tooLarge = Frame.messages(HEAP);
        tooLarge.setInt(tooLarge.readerIndex(), Frame.BYTES_MAX + 1);
        assertThatThrownBy(() -> withChecksums().writeInbound(new FrameChecksums().prefixed(tooLarge)))
                .hasCauseInstanceOf(TransportException.class);
    }

    @Test
    void aFrameOfAHeaderAloneIsAccepted() {
        assertThat(channel.writeInbound(
                        Unpooled.buffer().writeInt(Frame.HEADER_BYTES).writeZero(Frame.HEADER_BYTES)))
                .isTrue();
    }

    private static byte[] call() {
        ByteBuf frame = Frame.call(HEAP, 7, 1, 0, new byte[] {1, 2, 3});
        return ByteBufUtil.getBytes(new FrameChecksums().prefixed(frame));
    }

    private static EmbeddedChannel withChecksums() {
        FrameDecoder checking = new FrameDecoder();
        checking.handshakeDone();
        return new EmbeddedChannel(checking);
    }

    private static ByteBuf flipped(byte[] whole, int bit) {
        byte[] damaged = whole.clone();
        damaged[bit / 8] ^= (byte) (1 << (bit % 8));
        return Unpooled.wrappedBuffer(damaged);
    }

    /** No further byte is needed to tell, so a damaged length makes nobody wait. */
    @Test
    void eachFlippedBitOfAFrameIsDetectedAtOnceAndNothingFollowsIt() {
        assertThat(withChecksums().writeInbound(Unpooled.wrappedBuffer(call()))).isTrue();
        for (int bit = 0; bit < 8 * call().length; bit++) {
            EmbeddedChannel other = withChecksums();
            ByteBuf damaged = flipped(call(), bit);
            assertThatThrownBy(() -> other.writeInbound(damaged), "bit %d", bit)
                    .hasCauseInstanceOf(FrameChecksums.DamageException.class);
            assertThat(other.writeInbound(Unpooled.wrappedBuffer(call()))).isFalse();
        }
    }

    /** The seal's own flag is the exception: without it the content is whole, and a hello is refused by its reader. */
    @Test
    void noFirstFrameWithAFlippedBitIsPassedOn() {
        int flagBit = 8 * (Frame.LENGTH_BYTES + 1);
        for (byte kind : new byte[] {Frame.KIND_HELLO, Frame.KIND_REFUSED, Frame.KIND_JOIN, Frame.KIND_RESPONSE}) {
            byte[] whole = ByteBufUtil.getBytes(FrameChecksums.sealed(Frame.text(HEAP, kind, 0, "payload")));
            EmbeddedChannel sound = new EmbeddedChannel(new FrameDecoder());
            sound.writeInbound(Unpooled.wrappedBuffer(whole));
            assertThat(Frame.text(sound.<ByteBuf>readInbound().skipBytes(Frame.HEADER_BYTES)))
                    .isEqualTo("payload");
            for (int bit = 0; bit < 8 * whole.length; bit++) {
                EmbeddedChannel other = new EmbeddedChannel(new FrameDecoder());
                ByteBuf damaged = flipped(whole, bit);
                Throwable refusal = catchThrowable(() -> other.writeInbound(damaged));
                assertThat(other.inboundMessages())
                        .as("bit %d: %s", bit, refusal)
                        .hasSize(bit == flagBit ? 1 : 0);
            }
        }
    }

    @Test
    void aFrameWithoutAWholeHeaderIsRefused() {
        assertRefused(Frame.HEADER_BYTES - 1);
    }
}

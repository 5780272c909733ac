package io.mandate.server.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Splits a connection's bytes into frames, without their lengths, and verifies their {@link FrameChecksums}. Before the
 * handshake only a small frame is accepted. Nothing is passed on after a frame that was refused.
 */
final class FrameDecoder extends ByteToMessageDecoder {
    private final FrameChecksums checksums = new FrameChecksums();
    private int bytesMax;
    private boolean first = true;
    private boolean refused;

    FrameDecoder() {
        this(Frame.FIRST_BYTES_MAX);
    }

    /** @param firstBytesMax the largest frame before the handshake */
    FrameDecoder(int firstBytesMax) {
        this.bytesMax = firstBytesMax;
    }

    void handshakeDone() {
        bytesMax = Frame.BYTES_MAX;
        first = false;
    }

    private int prefixBytes() {
        return first ? 0 : FrameChecksums.PREFIX_BYTES;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> frames) {
        if (refused) {
            bytes.skipBytes(bytes.readableBytes());
        } else if (bytes.readableBytes() >= prefixBytes() + Frame.LENGTH_BYTES) {
            refused = true; // if the next line throws
            decodeFrame(bytes, frames);
            refused = false;
        }
    }

    private void decodeFrame(ByteBuf bytes, List<Object> frames) {
        int start = bytes.readerIndex();
        int prefixBytes = prefixBytes();
        if (!first) {
            checksums.requireSoundLength(bytes, start);
        }
        long length = bytes.getUnsignedInt(start + prefixBytes);
        if (length < Frame.HEADER_BYTES || length > bytesMax) {
            throw new TransportException("a frame of " + length + " bytes where one of " + Frame.HEADER_BYTES + " to "
                    + bytesMax + " is allowed");
        }
        int frameBytes = Frame.LENGTH_BYTES + (int) length;
        if (bytes.readableBytes() < prefixBytes + frameBytes) {
            return;
        }
        if (!first) {
            checksums.requireSoundFrame(bytes, start, frameBytes);
        }
        int sealBytes = first ? checksums.unseal(bytes, start, frameBytes) : 0;
        frames.add(bytes.retainedSlice(start + prefixBytes + Frame.LENGTH_BYTES, (int) length - sealBytes));
        bytes.skipBytes(prefixBytes + frameBytes);
    }
}

package io.mandate.server.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.zip.CRC32C;

/**
 * The CRC32C of frames. As a handler, it adds them to the frames of one connection.
 *
 * <p>After the handshake each frame is preceded by two checksums:
 *
 * <pre>
 *   checksum of the length (4) | checksum of the frame (4) | frame
 * </pre>
 *
 * The first lets the receiver refuse a damaged length before it waits for so many bytes.
 *
 * <p>The first frame in each direction has no such prefix, so that nodes of any two versions can tell each other why
 * they part. It is <em>sealed</em> instead: its type is {@link #SEALED}, and its last four bytes are the checksum of
 * those before. A request to join ends with a URL of any length, and has its checksum in the call id. Only an
 * {@linkplain PeerHello#isObsolete obsolete} node, and the refusal that it gets, lack the seal.
 */
final class FrameChecksums extends ChannelOutboundHandlerAdapter {
    static final int PREFIX_BYTES = 2 * Integer.BYTES;

    /** The type of a first frame that has a checksum. */
    static final int SEALED = 1;

    private static final int KIND_OFFSET = Frame.LENGTH_BYTES;
    private static final int TYPE_OFFSET = KIND_OFFSET + 1;
    private static final int PAYLOAD_OFFSET = Frame.LENGTH_BYTES + Frame.HEADER_BYTES;

    private final CRC32C crc = new CRC32C();

    /** A frame, or its length, does not match its checksum. */
    static final class DamageException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DamageException(String what) {
            super(what + " does not match its checksum", null, false, false);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object frame, ChannelPromise promise) {
        context.write(prefixed((ByteBuf) frame), promise);
    }

    /** Writes the two checksums into the room that {@link Frame} leaves before each frame. */
    ByteBuf prefixed(ByteBuf frame) {
        int start = frame.readerIndex();
        int prefix = start - PREFIX_BYTES;
        frame.setInt(prefix, of(frame, start, Frame.LENGTH_BYTES));
        frame.setInt(prefix + Integer.BYTES, of(frame, start, frame.readableBytes()));
        return frame.readerIndex(prefix);
    }

    /** @param prefix where the checksums begin */
    void requireSoundLength(ByteBuf bytes, int prefix) {
        if (bytes.getInt(prefix) != of(bytes, prefix + PREFIX_BYTES, Frame.LENGTH_BYTES)) {
            throw new DamageException("the length of a frame");
        }
    }

    void requireSoundFrame(ByteBuf bytes, int prefix, int frameBytes) {
        if (bytes.getInt(prefix + Integer.BYTES) != of(bytes, prefix + PREFIX_BYTES, frameBytes)) {
            throw new DamageException("a frame of " + frameBytes + " bytes");
        }
    }

    /** Seals a first frame. */
    static ByteBuf sealed(ByteBuf frame) {
        int start = frame.readerIndex();
        frame.setByte(start + TYPE_OFFSET, SEALED);
        if (!isJoin(frame, start)) {
            frame.writeInt(0);
            frame.setInt(start, frame.readableBytes() - Frame.LENGTH_BYTES);
        }
        int seal = sealOf(frame, start, frame.readableBytes());
        return frame.setInt(seal, new FrameChecksums().around(frame, start, frame.readableBytes(), seal));
    }

    /** Checks a first frame if it is sealed, and returns the number of bytes that the seal has added to its end. */
    int unseal(ByteBuf bytes, int start, int frameBytes) {
        int type = bytes.getByte(start + TYPE_OFFSET);
        if (type == 0) {
            return 0;
        }
        int added = isJoin(bytes, start) ? 0 : Integer.BYTES;
        int seal = sealOf(bytes, start, frameBytes);
        if (frameBytes - added < PAYLOAD_OFFSET || bytes.getInt(seal) != around(bytes, start, frameBytes, seal)) {
            throw new DamageException("the first frame");
        }
        return added;
    }

    /** Throws if a hello is not sealed although its sender is not obsolete: its type was damaged in transit. */
    static void requireSealed(int type, long highestOfOther) {
        if (type != SEALED && !PeerHello.isObsolete(highestOfOther)) {
            throw new DamageException("the type of a hello");
        }
    }

    private static boolean isJoin(ByteBuf bytes, int start) {
        return bytes.getByte(start + KIND_OFFSET) == Frame.KIND_JOIN;
    }

    private static int sealOf(ByteBuf bytes, int start, int frameBytes) {
        return start + (isJoin(bytes, start) ? PAYLOAD_OFFSET : frameBytes) - Integer.BYTES;
    }

    /** The checksum of a frame without the four bytes at {@code seal}. */
    private int around(ByteBuf bytes, int start, int frameBytes, int seal) {
        of(bytes, start, seal - start);
        int rest = seal + Integer.BYTES;
        crc.update(bytes.nioBuffer(rest, start + frameBytes - rest));
        return (int) crc.getValue();
    }

    private int of(ByteBuf bytes, int from, int count) {
        crc.reset();
        crc.update(bytes.nioBufferCount() == 1 ? bytes.internalNioBuffer(from, count) : bytes.nioBuffer(from, count));
        return (int) crc.getValue();
    }
}

package io.mandate.server.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;

/**
 * The frames of a peer connection:
 *
 * <pre>
 *   length (4) | kind (1) | type (1) | call id (8) | payload (length - 10)
 * </pre>
 *
 * Calls and their responses have a type and an id. A frame of messages has the messages of one iteration of the
 * sender's loop. Each frame is made with room before it, for its {@link FrameChecksums}.
 */
final class Frame {
    /**
     * The largest frame: well above an append of several entries and a chunk of a snapshot, and small enough for
     * memory.
     */
    static final int BYTES_MAX = 64 << 20;

    /** The largest frame before the handshake: a hello, or the reason of a rejection. */
    static final int FIRST_BYTES_MAX = 2 << 10;

    /** The largest text from another node that is logged or passed on; longer ones are truncated. */
    static final int TEXT_BYTES_MAX = 1 << 10;

    static final int LENGTH_BYTES = 4;
    static final int HEADER_BYTES = 1 + 1 + 8;

    static final int GROUP_BYTES = 2;

    static final byte KIND_HELLO = 1;
    static final byte KIND_WELCOME = 2;
    static final byte KIND_REFUSED = 3;
    static final byte KIND_CALL = 4;
    static final byte KIND_RESPONSE = 5;
    static final byte KIND_FAILURE = 6;
    static final byte KIND_MESSAGES = 7;

    /**
     * The first frame of a node that has no member id yet, and asks to join. The connection is closed after the
     * response.
     */
    static final byte KIND_JOIN = 8;

    /**
     * A probe, sent by the accepting node, of whether the process that made this connection still runs. That process
     * answers with the same frame.
     */
    static final byte KIND_PRESENT = 9;

    /** The call id in a refusal which says that the node was removed from the cluster for good. */
    static final long REMOVED = 1;

    /** The call id in a refusal which says that the node runs on a copy of a member's disk, and must stop. */
    static final long COPY = 2;

    private Frame() {}

    /** Creates a frame with its header, to which exactly {@code payloadBytes} must be added. */
    static ByteBuf begin(ByteBufAllocator allocator, byte kind, int type, long callId, int payloadBytes) {
        int length = HEADER_BYTES + payloadBytes;
        if (length > BYTES_MAX) {
            throw new TransportException(
                    "a message of " + payloadBytes + " bytes is larger than a frame of " + BYTES_MAX);
        }
        ByteBuf frame = afterRoom(allocator.buffer(FrameChecksums.PREFIX_BYTES + LENGTH_BYTES + length));
        return frame.writeInt(length).writeByte(kind).writeByte(type).writeLong(callId);
    }

    /** Creates a frame of messages, to which any number can be added until {@link #finish}. */
    static ByteBuf messages(ByteBufAllocator allocator) {
        return afterRoom(allocator.buffer())
                .writeInt(0)
                .writeByte(KIND_MESSAGES)
                .writeByte(0)
                .writeLong(0);
    }

    private static ByteBuf afterRoom(ByteBuf empty) {
        return empty.setIndex(FrameChecksums.PREFIX_BYTES, FrameChecksums.PREFIX_BYTES);
    }

    static void finish(ByteBuf messages) {
        messages.setInt(messages.readerIndex(), messages.readableBytes() - LENGTH_BYTES);
    }

    static ByteBuf text(ByteBufAllocator allocator, byte kind, long callId, String text) {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        int size = Math.min(payload.length, TEXT_BYTES_MAX);
        return begin(allocator, kind, 0, callId, size).writeBytes(payload, 0, size);
    }

    /** The text of another node, as one line of bounded length, for the log. */
    static String text(ByteBuf payload) {
        int size = Math.min(payload.readableBytes(), TEXT_BYTES_MAX);
        return payload.toString(payload.readerIndex(), size, StandardCharsets.UTF_8)
                .replaceAll("\\p{Cntrl}", " ");
    }

    static ByteBuf bytes(ByteBufAllocator allocator, byte kind, int type, long callId, byte[] payload) {
        return begin(allocator, kind, type, callId, payload.length).writeBytes(payload);
    }

    /** Creates a call to a group on another node. */
    static ByteBuf call(ByteBufAllocator allocator, int type, long callId, int group, byte[] payload) {
        return begin(allocator, KIND_CALL, type, callId, GROUP_BYTES + payload.length)
                .writeShort(group)
                .writeBytes(payload);
    }

    /** Creates a sealed hello, with the highest version in the place of the call id. */
    static ByteBuf hello(ByteBufAllocator allocator, byte kind, PeerHello hello) {
        ByteBuf frame = begin(allocator, kind, 0, hello.versions().highest(), hello.bytes());
        hello.write(frame);
        return FrameChecksums.sealed(frame);
    }
}

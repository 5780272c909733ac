package io.mandate.server.raft.codec;

import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The answer to a {@link MemberRequest} between nodes: the members after the change, or why it failed.
 *
 * <pre>
 *   0 (1) | cluster (8) | members      or: the kind's code (1) | text
 * </pre>
 */
public record MemberResponse(long clusterId, Members members) {
    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + Long.BYTES + members.bytes())
                .put((byte) 0)
                .putLong(clusterId);
        members.write(bytes);
        return bytes.array();
    }

    public static byte[] encode(ReplicationException failure) {
        byte[] text = String.valueOf(failure.getMessage()).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + text.length)
                .put((byte) failure.kind().code())
                .put(text)
                .array();
    }

    /**
     * Reads the response to a change that has succeeded.
     *
     * @throws ReplicationException if the change failed, or the response cannot be read
     */
    public static MemberResponse decode(byte[] response) {
        ByteBuffer bytes = ByteBuffer.wrap(response);
        try {
            byte code = bytes.get();
            if (code == 0) {
                return new MemberResponse(bytes.getLong(), Members.read(bytes));
            }
            throw new ReplicationException(
                    Kind.ofCode(code), StandardCharsets.UTF_8.decode(bytes).toString());
        } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
            throw new ReplicationException(Kind.LEADER_CHANGED, "a response that cannot be read: " + unreadable);
        }
    }
}

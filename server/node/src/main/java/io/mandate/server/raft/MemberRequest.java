package io.mandate.server.raft;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A change of the cluster's members, as a node sends it to the leader. It can be repeated: the id of a new member is
 * chosen before the first attempt, and a repeated change that has taken effect already succeeds.
 *
 * @param id the member that changes, or the id of the new one
 * @param peerUrl the new URL; empty if it does not change
 * @param disk the disk of a node that joins; otherwise {@link ClusterMember#NO_DISK}
 * @param repeated whether an earlier attempt may have taken effect
 */
public record MemberRequest(Kind kind, long id, String peerUrl, UUID disk, boolean repeated) {

    /** What changes. */
    public enum Kind {
        ADD(1),
        ADD_LEARNER(2),
        PROMOTE(3),
        REMOVE(4),
        UPDATE(5),
        /** A node with an empty disk takes the place of the member with its URL. */
        JOIN(6);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        private static Kind ofCode(int code) {
            return Stream.of(values())
                    .filter(kind -> kind.code == code)
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no change of members has code " + code));
        }
    }

    /** A request to add a learner, or else a member that votes once it has caught up. */
    public static MemberRequest add(String peerUrl, boolean learner) {
        return new MemberRequest(learner ? Kind.ADD_LEARNER : Kind.ADD, newId(), peerUrl, ClusterMember.NO_DISK, false);
    }

    /** A request to make a learner a voter. */
    public static MemberRequest promote(long id) {
        return new MemberRequest(Kind.PROMOTE, id, "", ClusterMember.NO_DISK, false);
    }

    /** A request to remove a member for good. */
    public static MemberRequest remove(long id) {
        return new MemberRequest(Kind.REMOVE, id, "", ClusterMember.NO_DISK, false);
    }

    /** A request to change a member's peer URL. */
    public static MemberRequest update(long id, String peerUrl) {
        return new MemberRequest(Kind.UPDATE, id, peerUrl, ClusterMember.NO_DISK, false);
    }

    public static MemberRequest join(String peerUrl, UUID disk) {
        return new MemberRequest(Kind.JOIN, newId(), peerUrl, disk, false);
    }

    /**
     * A new member id, which is never 0. It is random, so that members added with the same URL or at the same time get
     * different ids.
     */
    private static long newId() {
        long id = UUID.randomUUID().getMostSignificantBits() ^ UUID.randomUUID().getLeastSignificantBits();
        return id == 0 ? 1 : id;
    }

    public MemberRequest again() {
        return new MemberRequest(kind, id, peerUrl, disk, true);
    }

    public byte[] encode() {
        byte[] url = peerUrl.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 + 3 * Long.BYTES + url.length)
                .put((byte) kind.code)
                .put((byte) (repeated ? 1 : 0))
                .putLong(id)
                .putLong(disk.getMostSignificantBits())
                .putLong(disk.getLeastSignificantBits())
                .put(url)
                .array();
    }

    /**
     * Reads a request from its bytes.
     *
     * @throws IllegalArgumentException if the bytes are not a valid request
     */
    public static MemberRequest decode(ByteBuffer in) {
        try {
            Kind kind = Kind.ofCode(in.get());
            boolean repeated = in.get() != 0;
            long id = in.getLong();
            UUID disk = new UUID(in.getLong(), in.getLong());
            byte[] url = new byte[in.remaining()];
            in.get(url);
            return new MemberRequest(kind, id, new String(url, StandardCharsets.UTF_8), disk, repeated);
        } catch (BufferUnderflowException truncated) {
            throw new IllegalArgumentException("a request to change the members is truncated", truncated);
        }
    }
}

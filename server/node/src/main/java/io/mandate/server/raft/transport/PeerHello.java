package io.mandate.server.raft.transport;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The first message of a node on a new connection:
 *
 * <pre>
 *   magic (4) | lowest version (2) | cluster (8) | member (8) | groups (2) | incarnation (16) |
 *   length of the peer URL (1) | peer URL | additions of later versions
 * </pre>
 *
 * The highest version is in the header of the frame, see {@link Frame#hello}. The format up to the versions never
 * changes, so that nodes can always report why they reject each other; the rest is read only by nodes with a common
 * version.
 *
 * @param versions the versions that the node speaks
 * @param groups the number of the node's Raft groups, which must be the same on all nodes
 * @param incarnation generated when the node's disk was initialized: an emptied disk gets another incarnation
 * @param peerUrl where the node can be reached, for members that do not know it yet; up to {@value #URL_BYTES_MAX}
 *     bytes, empty if unknown
 */
public record PeerHello(
        PeerVersions versions, long clusterId, long memberId, int groups, UUID incarnation, String peerUrl) {
    public static final int URL_BYTES_MAX = 255;

    /** The size without the URL. */
    private static final int BYTES = 4 + 2 + 8 + 8 + 2 + 16 + 1;

    /** "MNDT": identifies a Mandate node. */
    private static final int MAGIC = 0x4d4e4454;

    /**
     * The highest version of an <em>obsolete</em> node, which is upgraded by stopping its whole cluster. The nodes of
     * data directory format 3 name 0.
     */
    private static final int OBSOLETE_VERSION_MAX = 2;

    /** What an obsolete node is told, after the words that name it. */
    static final String OBSOLETE = " speaks peer protocol " + OBSOLETE_VERSION_MAX + " or an older one, which this"
            + " release does not speak: stop all nodes, and start each with the new release on its own data directory,"
            + " which is then upgraded";

    public PeerHello {
        if (peerUrl.getBytes(StandardCharsets.UTF_8).length > URL_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "peer URL " + peerUrl + " is longer than " + URL_BYTES_MAX + " bytes: use a shorter host name");
        }
    }

    int bytes() {
        return BYTES + peerUrl.getBytes(StandardCharsets.UTF_8).length;
    }

    void write(ByteBuf out) {
        out.writeInt(MAGIC).writeShort(versions.lowest()).writeLong(clusterId).writeLong(memberId);
        out.writeShort(groups);
        out.writeLong(incarnation.getMostSignificantBits()).writeLong(incarnation.getLeastSignificantBits());
        byte[] url = peerUrl.getBytes(StandardCharsets.UTF_8);
        out.writeByte(url.length).writeBytes(url);
    }

    /** Whether a hello with this highest version is from an obsolete node. Its hello has no checksum. */
    static boolean isObsolete(long highest) {
        return highest >= 0 && highest <= OBSOLETE_VERSION_MAX;
    }

    /**
     * Reads a hello.
     *
     * @param highest the highest version that the other node speaks
     * @throws TransportException if the bytes are not a hello
     * @throws VersionsApartException if the nodes have no common version
     */
    static PeerHello read(ByteBuf in, long highest, PeerVersions own) {
        if (in.readableBytes() < BYTES || in.readInt() != MAGIC) {
            throw new TransportException("the connection does not begin with a hello of a Mandate node");
        }
        int lowest = in.readUnsignedShort();
        if (isObsolete(highest)) {
            in.skipBytes(Long.BYTES);
            throw VersionsApartException.ofObsolete(in.readLong());
        }
        PeerVersions versions;
        try {
            versions = new PeerVersions(lowest, Math.toIntExact(highest));
        } catch (IllegalArgumentException | ArithmeticException wrong) {
            throw new TransportException("a hello with the invalid versions " + lowest + " to " + highest);
        }
        if (!own.overlaps(versions)) {
            throw new VersionsApartException(versions, own);
        }
        return new PeerHello(
                versions,
                in.readLong(),
                in.readLong(),
                in.readUnsignedShort(),
                new UUID(in.readLong(), in.readLong()),
                readUrl(in));
    }

    private static String readUrl(ByteBuf in) {
        int length = in.readUnsignedByte();
        if (length > in.readableBytes()) {
            throw new TransportException(
                    "a hello with a URL of " + length + " bytes, of which " + in.readableBytes() + " are there");
        }
        return in.readCharSequence(length, StandardCharsets.UTF_8).toString();
    }

    /** Two nodes have no common version of the peer protocol. The message is for the logs of both. */
    static final class VersionsApartException extends TransportException {
        private static final long serialVersionUID = 1L;

        private final long member;

        VersionsApartException(PeerVersions sender, PeerVersions reader) {
            this(
                    0,
                    "a node that speaks peer protocol " + sender + " met one that speaks " + reader
                            + ", and they have none in common: run consecutive releases on the nodes of a cluster,"
                            + " and upgrade the older node to a release in between first");
        }

        private VersionsApartException(long member, String message) {
            super(message);
            this.member = member;
        }

        static VersionsApartException ofObsolete(long member) {
            return new VersionsApartException(member, "member " + Long.toHexString(member) + OBSOLETE);
        }

        /** The member id of the other node; 0 if it could not be read from the hello. */
        long member() {
            return member;
        }
    }
}

package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.codec.Sink;
import io.mandate.keyspace.index.Version;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The format of a snapshot.
 *
 * <pre>
 * snapshot := magic (8 bytes) version (int) frame*
 * frame    := length of payload (int) CRC-32C of frame number and payload (int) payload
 * payloads, joined := record*; a record may span frames
 * record   := length of type and content (int) type (byte) content
 * order    := HEADER MEMBER* ALARM* AUTH? CLOCK? RESTORE? LEASE_CLOCK? LEASE* (SESSION ANSWER*)* BASE* CHANGE* END
 * </pre>
 *
 * BASE records are the keys that were last changed before the compacted revision and existed at it. CHANGE records are
 * the history from the compacted revision on, including deletes. The keys of each lease follow from them.
 *
 * <p>Version 2 adds the two clocks, the end of a lease, the origin of a restore and the alarm DIVERGED. A snapshot of
 * version 1 has none of them, and is read in the same way.
 */
final class SnapshotFormat {
    static final byte[] MAGIC = "MNDTSNAP".getBytes(StandardCharsets.US_ASCII);
    static final int VERSION = 2;
    static final int PREAMBLE_BYTES = 12;
    static final int FRAME_HEADER_BYTES = 8;

    /**
     * The largest frame, including its header: small enough for one message, large enough that the cost of framing is
     * negligible.
     */
    static final int FRAME_BYTES_MAX = 256 << 10;

    static final int HEADER = 1;
    static final int MEMBER = 2;
    static final int ALARM = 3;
    static final int LEASE = 4;
    static final int SESSION = 5;
    static final int ANSWER = 6;
    static final int BASE = 7;
    static final int CHANGE = 8;
    static final int END = 9;
    static final int AUTH = 10;
    static final int RESTORE = 11;
    static final int LEASE_CLOCK = 12;
    static final int CLOCK = 13;

    private SnapshotFormat() {}

    /** Whether clients can read what a record of this type holds. */
    static boolean isData(int type) {
        return type == BASE || type == CHANGE || type == LEASE || type == AUTH;
    }

    /**
     * Returns a frame's checksum. It covers the frame's number, so that a missing, repeated or moved frame is detected
     * as well as a damaged one.
     */
    static int checksum(long frameNumber, ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(8).putLong(0, frameNumber));
        crc.update(payload.duplicate());
        return (int) crc.getValue();
    }

    static void version(Version version, Sink sink) {
        sink.octet(version.isTombstone() ? 1 : 0);
        sink.bytes(version.key());
        sink.number(version.modRevision());
        if (!version.isTombstone()) {
            sink.bytes(version.value());
            sink.number(version.modRevision() - version.createRevision());
            sink.number(version.version());
            sink.number(version.leaseId());
        }
    }
}

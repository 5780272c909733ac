package io.mandate.server.raft.snapshot;

import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Writes a group's Raft snapshot to a file, piece by piece, and adds a header and a checksum. The origin in the header
 * says whether this node saved the snapshot itself or received it from a leader. Sizes are in bytes:
 *
 * <pre>
 *   file := magic (8) | cluster (8) | group (4) | origin (1) | body | CRC-32C of all before (4)
 *   body := index (8) | Raft term (8) | configuration | the keyspace, with checksums of its own
 * </pre>
 *
 * A file of directory format 5 is only a body, and so is what members send each other. The file is open only during a
 * call, so a transfer that its sender gives up holds no descriptor. Used by one thread at a time.
 */
final class SnapshotWriter {
    /**
     * "MNDTGRP6". A snapshot in a directory of format 5 begins with a log index, and this number is too large to be
     * mistaken for one.
     */
    static final long MAGIC = 0x4d4e445447525036L;

    static final int PREFIX_BYTES = Long.BYTES + SnapshotOwner.BYTES + 1;
    static final byte SAVED = 1;
    static final byte RECEIVED = 2;

    private final Path file;
    private final CRC32C checksum = new CRC32C();
    private long bytes;

    /** Creates the file, or empties it. */
    SnapshotWriter(Path file, SnapshotOwner owner, Origin origin) throws IOException {
        this.file = file;
        FileChannel.open(
                        file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)
                .close();
        append(owner.writeTo(ByteBuffer.allocate(PREFIX_BYTES).putLong(MAGIC))
                .put(origin == Origin.SAVED ? SAVED : RECEIVED)
                .flip());
    }

    Path file() {
        return file;
    }

    long bodyBytes() {
        return bytes - PREFIX_BYTES;
    }

    void append(ByteBuffer piece) throws IOException {
        checksum.update(piece.duplicate());
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.position(bytes);
            while (piece.hasRemaining()) {
                bytes += channel.write(piece);
            }
        }
    }

    /** Ends the file, and makes its content durable. Returns its size. */
    long finish() throws IOException {
        append(ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) checksum.getValue()));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        return bytes;
    }
}

package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from the leader's {@link SnapshotSender}, and writes its parts to a temporary file. The file gets
 * its final name only after it has been read back and verified, which does not load the keyspace into memory. The first
 * part of a new transfer aborts an unfinished one. Used by one thread at a time.
 */
final class SnapshotReceiver {
    /** A snapshot that is complete, checked and durable. */
    record Arrival(long sender, long term, StoredSnapshot stored) {}

    private record Transfer(long sender, long term, long size, SnapshotWriter writer, CRC32C checksum) {}

    private final SnapshotFiles files;
    private @Nullable Transfer transfer;

    SnapshotReceiver(SnapshotFiles files) {
        this.files = files;
    }

    /**
     * Takes a part; returns the snapshot if it was the last one.
     *
     * @throws IllegalArgumentException if the part or the snapshot is refused
     */
    Optional<Arrival> accept(byte[] part) {
        int end = part.length - Integer.BYTES;
        if (end <= SnapshotSender.HEADER_BYTES) {
            throw new IllegalArgumentException("snapshot chunk too short: " + part.length + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.wrap(part, 0, end);
        try {
            Transfer present = transferOf(bytes);
            transfer = null;
            requireChecksum(present, part, end);
            present.writer().append(bytes);
            if (present.writer().bodyBytes() < present.size()) {
                transfer = present;
                return Optional.empty();
            }
            return Optional.of(new Arrival(present.sender(), present.term(), finish(present)));
        } catch (IOException failed) {
            throw files.abandon(Origin.RECEIVED, failed);
        } finally {
            if (transfer == null) {
                SnapshotFiles.delete(files.unfinished(Origin.RECEIVED));
            }
        }
    }

    /** Reads the header of a part, and returns the transfer that it begins or continues. */
    private Transfer transferOf(ByteBuffer part) throws IOException {
        long sender = part.getLong();
        long term = part.getLong();
        long offset = part.getLong();
        long size = part.getLong();
        Transfer present = transfer;
        if (offset == 0 && part.remaining() <= size) {
            transfer = null;
            return new Transfer(
                    sender,
                    term,
                    size,
                    files.begin(Origin.RECEIVED),
                    files.owner().checksum());
        }
        if (present == null
                || present.sender() != sender
                || present.term() != term
                || present.size() != size
                || present.writer().bodyBytes() != offset
                || part.remaining() > size - offset) {
            throw new IllegalArgumentException(
                    "the snapshot chunk at byte " + offset + " of " + size + " does not follow the previous chunk");
        }
        return present;
    }

    private void requireChecksum(Transfer present, byte[] part, int end) {
        present.checksum().update(part, 0, end);
        if (ByteBuffer.wrap(part).getInt(end) != (int) present.checksum().getValue()) {
            throw new IllegalArgumentException("a snapshot chunk was damaged, or does not belong to " + files.owner());
        }
    }

    private StoredSnapshot finish(Transfer complete) throws IOException {
        complete.writer().finish();
        try {
            return files.keep(readBack(complete.writer().file()));
        } catch (DamagedFileException damaged) {
            throw new IllegalArgumentException("the receiver refuses the snapshot: " + damaged.problem(), damaged);
        }
    }

    private StoredSnapshot readBack(Path file) {
        try (SnapshotReader reader = SnapshotReader.open(file, files.owner())) {
            requireWhole(reader);
            return reader.stored();
        }
    }

    private static void requireWhole(SnapshotReader reader) {
        reader.readKeyspace(KeyspaceSnapshotReader.ofCountersOnly(), bytes -> {});
    }
}

package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.raft.Configuration;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.DiskFault;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Reads the body of a file in the format of {@link SnapshotWriter}, once and in order. It hands out the last piece only
 * if the checksum of the whole file is right, so nobody ever has all of a damaged snapshot. Its methods throw a
 * {@link DamagedLogException} for damage. Used by one thread at a time.
 */
public final class SnapshotReader implements AutoCloseable {
    static final int HEADER_BYTES_MAX = 2 * Long.BYTES + 2 + Long.BYTES * Configuration.MEMBERS_MAX + Members.BYTES_MAX;

    private static final int CHUNK_BYTES = 256 << 10;

    private final Path file;
    private final FileChannel channel;
    private final CRC32C checksum = new CRC32C();
    private final StoredSnapshot stored;
    private final long bodyStart;
    private final long bodyEnd;
    private final int headerBytes;
    private long position;

    private SnapshotReader(Path file, FileChannel channel, SnapshotOwner owner) throws IOException {
        this.file = file;
        this.channel = channel;
        long size = channel.size();
        ByteBuffer start = ByteBuffer.allocate((int) Math.min(size, SnapshotWriter.PREFIX_BYTES + HEADER_BYTES_MAX));
        fill(start, 0);
        if (size < SnapshotWriter.PREFIX_BYTES + 2 * Long.BYTES + Integer.BYTES) {
            throw damaged("it has " + size + " bytes");
        }
        Origin origin = start.flip().getLong(0) == SnapshotWriter.MAGIC ? readPrefix(start, owner) : Origin.FORMAT_5;
        this.bodyStart = start.position();
        this.bodyEnd = origin == Origin.FORMAT_5 ? size : size - Integer.BYTES;
        this.position = bodyStart;
        checksum.update(start.array(), 0, start.position());
        this.stored = new StoredSnapshot(file, size, readHeader(start), origin);
        this.headerBytes = (int) (start.position() - bodyStart);
    }

    static SnapshotReader open(Path file, SnapshotOwner owner) {
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
            try {
                return new SnapshotReader(file, channel, owner);
            } catch (IOException | RuntimeException failed) {
                channel.close();
                throw failed;
            }
        } catch (NoSuchFileException missing) {
            throw damaged(file, "it is missing");
        } catch (IOException failed) {
            throw unreadable(file, failed);
        }
    }

    private Origin readPrefix(ByteBuffer start, SnapshotOwner owner) {
        requireOwner(SnapshotOwner.read(start.position(Long.BYTES)), owner);
        return start.get() == SnapshotWriter.SAVED ? Origin.SAVED : Origin.RECEIVED;
    }

    private void requireOwner(SnapshotOwner found, SnapshotOwner owner) {
        if (!found.equals(owner)) {
            throw damaged("it belongs to " + found + ", not to " + owner);
        }
    }

    private Snapshot readHeader(ByteBuffer header) {
        try {
            Position last = new Position(header.getLong(), header.getLong());
            return new Snapshot(last, EntryCodec.readConfiguration(header));
        } catch (IllegalArgumentException malformed) {
            throw damaged(String.valueOf(malformed.getMessage()));
        }
    }

    /**
     * Returns the snapshot's description from the file's header. It is verified only once the whole file has been read.
     */
    StoredSnapshot stored() {
        return stored;
    }

    long bodyBytes() {
        return bodyEnd - bodyStart;
    }

    /** The bytes of the body that have not been read. */
    public long remaining() {
        return bodyEnd - position;
    }

    /** Fills a buffer with the next bytes of the body. The buffer must not have more room than {@link #remaining}. */
    void read(ByteBuffer into) {
        ByteBuffer piece = into.slice();
        try {
            fill(into, position);
            position += piece.remaining();
            checksum.update(piece);
            if (remaining() == 0 && stored.origin() != Origin.FORMAT_5) {
                requireChecksum();
            }
        } catch (IOException failed) {
            throw unreadable(file, failed);
        }
    }

    private void requireChecksum() throws IOException {
        ByteBuffer end = ByteBuffer.allocate(Integer.BYTES);
        fill(end, bodyEnd);
        if (end.getInt(0) != (int) checksum.getValue()) {
            throw damaged("its checksum does not match");
        }
    }

    /**
     * Reads and discards up to {@code bytesMax} further bytes, only to check the file. Returns how many it has read.
     */
    public long check(long bytesMax) {
        long bytes = Math.min(bytesMax, remaining());
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(bytes, CHUNK_BYTES));
        for (long left = bytes; left > 0; left -= chunk.limit()) {
            read(chunk.clear().limit((int) Math.min(left, chunk.capacity())));
        }
        return bytes;
    }

    /**
     * Reads the whole body, and passes its keyspace to a reader.
     *
     * @param grown is told the size of the data so far
     */
    Keyspace readKeyspace(KeyspaceSnapshotReader reader, LongConsumer grown) {
        if (headerBytes >= remaining()) {
            throw damaged("it ends before its keyspace");
        }
        check(headerBytes);
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(remaining(), CHUNK_BYTES));
        try {
            while (remaining() > 0) {
                read(chunk.clear().limit((int) Math.min(remaining(), chunk.capacity())));
                reader.accept(chunk.flip());
                grown.accept(reader.sizeBytes());
            }
            return Keyspace.restore(reader);
        } catch (MalformedDataException | IllegalArgumentException malformed) {
            throw damaged(String.valueOf(malformed.getMessage()));
        }
    }

    private void fill(ByteBuffer into, long from) throws IOException {
        for (long at = from; into.hasRemaining(); ) {
            int count = channel.read(into, at);
            if (count < 0) {
                throw damaged("it has become shorter");
            }
            at += count;
        }
    }

    private DamagedLogException damaged(String problem) {
        return damaged(file, problem);
    }

    static DamagedLogException damaged(Path file, String problem) {
        return new DamagedLogException("snapshot " + file + " is damaged: " + problem);
    }

    private static UncheckedIOException unreadable(Path file, IOException failed) {
        return new UncheckedIOException("cannot read snapshot " + file + ": " + DiskFault.reason(failed), failed);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException failed) {
            throw unreadable(file, failed);
        }
    }
}

package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.raft.Configuration;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of one group: a file each, named after the last entry in it. A file has its name when it is complete
 * and durable. Its format:
 *
 * <pre>
 *   index (8) | Raft term (8) | configuration | the keyspace, with checksums
 * </pre>
 *
 * Used by one thread at a time.
 */
public final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final String UNFINISHED = ".unfinished";
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int HEADER_BYTES_MAX = 16 + 2 + Long.BYTES * Configuration.MEMBERS_MAX + Members.BYTES_MAX;

    /** A snapshot on the disk. */
    public record Stored(Path file, long bytes, Snapshot snapshot) {}

    private final Path directory;

    /** Creates the directory if it is missing. */
    public SnapshotFiles(Path directory) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot create " + directory, failed);
        }
    }

    public static SnapshotFiles of(Path dataDirectory, int group) {
        return new SnapshotFiles(dataDirectory.resolve("snapshots").resolve(Integer.toString(group)));
    }

    /** Deletes what an earlier process has not finished. */
    void deleteUnfinished() {
        files().stream().filter(SnapshotFiles::isUnfinished).forEach(SnapshotFiles::delete);
    }

    private static String name(long index) {
        return String.format("%016x", index);
    }

    /** The file that becomes the snapshot of a member in {@link #finish}. */
    Path unfinished(String writer) {
        return directory.resolve(writer + UNFINISHED);
    }

    /** Writes the captured state while further entries are applied, and closes it. */
    public Stored write(KeyspaceSnapshot content, Snapshot snapshot) {
        Path file = unfinished("own");
        long startNanos = System.nanoTime();
        try (content;
                FileChannel channel = FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES_MAX)
                    .putLong(snapshot.last().index())
                    .putLong(snapshot.last().term());
            EntryCodec.writeConfiguration(snapshot.configuration(), header);
            writeAll(channel, header.flip());
            for (Optional<byte[]> next = content.nextChunk(); next.isPresent(); next = content.nextChunk()) {
                writeAll(channel, ByteBuffer.wrap(next.get()));
            }
            Stored stored = finish(file, channel, snapshot);
            LOG.info(
                    "snapshot-saved file={} bytes={} millis={}",
                    stored.file(),
                    stored.bytes(),
                    (System.nanoTime() - startNanos) / 1_000_000);
            return stored;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write snapshot " + file, failed);
        }
    }

    private static void writeAll(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private Stored finish(Path file, FileChannel channel, Snapshot snapshot) throws IOException {
        channel.force(true);
        Path finished = directory.resolve(name(snapshot.last().index()));
        Files.move(file, finished, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        PrivateFiles.forceNameOf(finished);
        return new Stored(finished, channel.size(), snapshot);
    }

    /** Makes a file that another node has sent a snapshot of this one. */
    Stored finish(Path received) {
        try (FileChannel channel = FileChannel.open(received, StandardOpenOption.WRITE)) {
            return finish(received, channel, read(received).snapshot());
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot keep snapshot " + received, failed);
        }
    }

    /** The latest snapshot, if there is one. */
    public Optional<Stored> latest() {
        return files().stream()
                .filter(file -> !isUnfinished(file))
                .max(Comparator.naturalOrder())
                .map(SnapshotFiles::read);
    }

    /**
     * Deletes the snapshots before this one. A later one may have come from the leader meanwhile, and then the log may
     * begin after that.
     */
    void deleteBefore(Stored kept) {
        for (Path file : files()) {
            if (file.compareTo(kept.file()) < 0 && !isUnfinished(file)) {
                delete(file);
            }
        }
    }

    private static boolean isUnfinished(Path file) {
        return file.toString().endsWith(UNFINISHED);
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warn("snapshot-not-deleted file={} cause=\"{}\"", file, failed.toString());
        }
    }

    private List<Path> files() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read " + directory, failed);
        }
    }

    private static Stored read(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return new Stored(file, channel.size(), readHeader(channel));
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read snapshot " + file, failed);
        } catch (IllegalArgumentException damaged) {
            throw new DamagedLogException("snapshot " + file + " is damaged: " + damaged.getMessage());
        }
    }

    /** Reads what a file begins with, and leaves the position after it. */
    private static Snapshot readHeader(FileChannel channel) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES_MAX);
        while (header.hasRemaining() && channel.read(header) >= 0) {
            // on
        }
        header.flip();
        if (header.remaining() < 2 * Long.BYTES) {
            throw new UnreadableBatchException("it has " + header.remaining() + " bytes");
        }
        Position last = new Position(header.getLong(), header.getLong());
        Snapshot snapshot = new Snapshot(last, EntryCodec.readConfiguration(header));
        channel.position(header.position());
        return snapshot;
    }

    /** Reads a snapshot's content. */
    public static Keyspace load(Stored stored, KeyspaceLimits limits) {
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(limits);
        try (FileChannel channel = FileChannel.open(stored.file(), StandardOpenOption.READ)) {
            readHeader(channel);
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            while (channel.read(chunk) >= 0) {
                reader.accept(chunk.flip());
                chunk.clear();
            }
            return Keyspace.restore(reader);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read snapshot " + stored.file(), failed);
        } catch (MalformedDataException | IllegalArgumentException damaged) {
            throw new DamagedLogException("snapshot " + stored.file() + " is damaged: " + damaged.getMessage());
        }
    }
}

package io.mandate.server.raft.snapshot;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.memory.DataSize;
import io.mandate.server.memory.KeyCount;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.NotEnoughMemoryException;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the snapshot files of one group, each named after the last log entry that it covers. A file gets its final
 * name only when it is complete, verified and durable. {@link SnapshotWriter} describes the format. Used by one thread
 * at a time.
 */
public final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final String SNAPSHOTS = "snapshots";
    private static final String UNFINISHED = ".unfinished";
    private static final Pattern NAME = Pattern.compile("[0-7][0-9a-f]{15}");

    /** A snapshot that was read whole. */
    public record Loaded(StoredSnapshot stored, Keyspace content) {}

    private final Path dataDirectory;
    private final Path directory;
    private final SnapshotOwner owner;
    private final int groups;

    /** The latest file that this process has loaded or written, and which must therefore exist; null if none. */
    private @Nullable Path current;

    private volatile boolean cancelled;

    /** Creates the directory if it is missing. */
    SnapshotFiles(Path dataDirectory, SnapshotOwner owner) {
        this(dataDirectory, owner, 1);
    }

    SnapshotFiles(Path dataDirectory, SnapshotOwner owner, int groups) {
        this.groups = groups;
        this.dataDirectory = dataDirectory;
        this.directory = dataDirectory.resolve(SNAPSHOTS).resolve(Integer.toString(owner.group()));
        this.owner = owner;
        try {
            Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot create " + directory, failed);
        }
    }

    /** The files of a group. The options must have the id of the cluster that the data directory belongs to. */
    public static SnapshotFiles of(ReplicaOptions node, int group) {
        return new SnapshotFiles(
                node.dataDirectory(),
                new SnapshotOwner(node.clusterId(), group),
                node.settings().groups());
    }

    Path dataDirectory() {
        return dataDirectory;
    }

    SnapshotOwner owner() {
        return owner;
    }

    // Writing.

    /**
     * Writes the captured state while further entries are applied, and closes it.
     *
     * @throws CancellationException after {@link #cancelWrites}
     */
    public StoredSnapshot write(KeyspaceSnapshot content, Snapshot snapshot) {
        long startNanos = System.nanoTime();
        try (content) {
            SnapshotWriter writer = begin(Origin.SAVED);
            ByteBuffer header = ByteBuffer.allocate(SnapshotReader.HEADER_BYTES_MAX)
                    .putLong(snapshot.last().index())
                    .putLong(snapshot.last().term());
            EntryCodec.writeConfiguration(snapshot.configuration(), header);
            writer.append(header.flip());
            for (Optional<byte[]> next = content.nextChunk(); next.isPresent(); next = content.nextChunk()) {
                if (cancelled) {
                    delete(writer.file());
                    throw new CancellationException("the node is stopping");
                }
                writer.append(ByteBuffer.wrap(next.get()));
            }
            content.close(); // the fsync needs no pin
            StoredSnapshot stored = keep(new StoredSnapshot(writer.file(), writer.finish(), snapshot, Origin.SAVED));
            LOG.info(
                    "snapshot-saved file={} bytes={} millis={}",
                    stored.file(),
                    stored.bytes(),
                    (System.nanoTime() - startNanos) / 1_000_000);
            return stored;
        } catch (IOException failed) {
            throw abandon(Origin.SAVED, failed);
        }
    }

    /** Makes {@link #write} give up at its next chunk, now and in later calls. Thread-safe. */
    void cancelWrites() {
        cancelled = true;
    }

    /** Begins a temporary file. Each origin has one such file, so a save and a transfer do not collide. */
    SnapshotWriter begin(Origin origin) throws IOException {
        Files.createDirectories(directory);
        return new SnapshotWriter(unfinished(origin), owner, origin);
    }

    /**
     * Deletes the unfinished file after a failed write, since it may have filled the disk, and returns the exception to
     * throw.
     */
    UncheckedIOException abandon(Origin origin, IOException failed) {
        delete(unfinished(origin));
        return new UncheckedIOException(
                "cannot write snapshot " + unfinished(origin) + ": " + DiskFault.reason(failed), failed);
    }

    Path unfinished(Origin origin) {
        return directory.resolve((origin == Origin.SAVED ? "own" : "received") + UNFINISHED);
    }

    /** Gives a durable file its name, and makes that name and the directories' names durable. */
    StoredSnapshot keep(StoredSnapshot complete) throws IOException {
        Path finished = fileOf(complete.snapshot());
        Files.move(complete.file(), finished, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        PrivateFiles.fsyncNameOf(finished);
        if (current == null) {
            PrivateFiles.fsyncNameOf(directory);
            PrivateFiles.fsyncNameOf(dataDirectory.resolve(SNAPSHOTS));
        }
        if (current == null || current.compareTo(finished) < 0) {
            current = finished;
        }
        return new StoredSnapshot(finished, complete.bytes(), complete.snapshot(), complete.origin());
    }

    private Path fileOf(Snapshot snapshot) {
        return directory.resolve(String.format("%016x", snapshot.last().index()));
    }

    // Reading.

    /** The files with the name of a snapshot, the latest first. */
    List<Path> latestFirst() {
        return files().stream()
                .filter(file -> NAME.matcher(String.valueOf(file.getFileName())).matches())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Returns the log index in the name of a file from {@link #latestFirst}. */
    static long indexOf(Path file) {
        return Long.parseLong(String.valueOf(file.getFileName()), 16);
    }

    /** The latest snapshot, if there is one, after all of it was checked. */
    public Optional<StoredSnapshot> latest() {
        return latestFirst().stream().findFirst().map(this::check);
    }

    private StoredSnapshot check(Path file) {
        try (SnapshotReader reader = open(file)) {
            reader.check(Long.MAX_VALUE);
            return reader.stored();
        }
    }

    private SnapshotReader open(Path file) {
        SnapshotReader reader = SnapshotReader.open(file, owner);
        if (!hasItsName(reader.stored())) {
            reader.close();
            throw SnapshotReader.damaged(file, "its header does not match its name, which says entry " + indexOf(file));
        }
        return reader;
    }

    private boolean hasItsName(StoredSnapshot stored) {
        return fileOf(stored.snapshot()).equals(stored.file());
    }

    /**
     * Opens the current snapshot file, if there is one. The open file stays readable even if a later snapshot deletes
     * it.
     */
    Optional<SnapshotReader> openCurrent() {
        Optional<SnapshotReader> opened = Optional.ofNullable(current).map(this::open);
        if (opened.isPresent() && opened.get().stored().origin() == Origin.FORMAT_5) {
            opened.get().close();
            throw SnapshotReader.damaged(opened.get().stored().file(), "it has no checksum");
        }
        return opened;
    }

    /** Reads a snapshot's content. */
    Loaded load(Path file) {
        try (SnapshotReader reader = open(file)) {
            MemoryBudget memory = MemoryBudget.ofThisJvm();
            Keyspace content = reader.readKeyspace(
                    new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT), bytes -> memory.requireRoomFor(bytes, groups));
            return new Loaded(reader.stored(), content);
        } catch (NotEnoughMemoryException tooLarge) {
            throw NotEnoughMemoryException.forSnapshot(measure(file).times(groups));
        }
    }

    private DataSize measure(Path file) {
        try (SnapshotReader reader = open(file)) {
            KeyCount keys = new KeyCount();
            return keys.with(
                    reader.readKeyspace(new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT, keys), bytes -> {}));
        }
    }

    /** The group has started from this snapshot. */
    void startedFrom(StoredSnapshot stored) {
        current = stored.file();
    }

    // Deleting.

    /** Deletes what an earlier process has not finished. */
    void deleteUnfinished() {
        files().stream().filter(file -> file.toString().endsWith(UNFINISHED)).forEach(SnapshotFiles::delete);
    }

    /** Deletes the snapshots before this one. */
    void deleteBefore(StoredSnapshot kept) {
        latestFirst().stream().filter(file -> file.compareTo(kept.file()) < 0).forEach(SnapshotFiles::delete);
    }

    /**
     * Deletes the damaged snapshots that are newer than {@code kept}. An intact newer one stays and becomes the current
     * file, because it may have come from the leader, and the log may then begin after it.
     */
    void deleteDamagedAfter(StoredSnapshot kept) {
        Path latestWhole = kept.file();
        for (Path file : latestFirst()) {
            if (file.compareTo(latestWhole) > 0) {
                try {
                    latestWhole = check(file).file();
                } catch (DamagedFileException damaged) {
                    delete(file);
                }
            }
        }
        current = latestWhole;
    }

    static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warn("snapshot-not-deleted file={} cause={}", file, Quoted.of(failed));
        }
    }

    private List<Path> files() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read " + directory, failed);
        }
    }
}

package io.mandate.server.raft.host;

import io.mandate.keyspace.Keyspace;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.DirectoryLock;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.identity.DiskRepair;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.NewerDisk;
import io.mandate.server.raft.identity.RefusedDisk;
import io.mandate.server.raft.identity.RestoredIds;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a restore, a migration or {@code --force-new-cluster} access to the data directory of a node that is not
 * running. The directory is locked until this object is closed. Used by one thread.
 */
public final class StoppedNode implements AutoCloseable {
    /**
     * The name of the marker file that tells {@link #finishRestore} that {@code --force-new-cluster} made this cluster,
     * so that the node's flags still name the lost one.
     */
    public static final String FORCED = Identity.FORCED;

    private static final Logger LOG = LoggerFactory.getLogger(StoppedNode.class);

    private static final String SET_ASIDE = "before-force-new-cluster.";
    private static final String SETTING_ASIDE = SET_ASIDE + "unfinished";

    private static final List<String> DATA = List.of("identity", "members", "log", "snapshots");

    /**
     * The position of a restored snapshot. The new cluster's log begins after it, so every member that joins later is
     * sent the snapshot.
     */
    static final Position RESTORED = new Position(1, 1);

    private final Path directory;
    private final DirectoryLock lock;
    private ReplicaOptions options;

    private StoppedNode(ReplicaOptions options, DirectoryLock lock) {
        this.directory = options.dataDirectory();
        this.options = options;
        this.lock = lock;
    }

    /**
     * Locks the data directory, and creates it if it is missing.
     *
     * @throws IdentityException if a node runs on it
     */
    public static StoppedNode lock(ReplicaOptions options) throws IOException {
        PrivateFiles.createDirectory(options.dataDirectory());
        return new StoppedNode(options, Identity.lock(options.dataDirectory()));
    }

    /** Whether a restore has begun, and was interrupted. */
    public boolean isBeingRestored() {
        return Files.exists(directory.resolve(Identity.RESTORING));
    }

    /** Throws an {@link IdentityException} if the directory has data that a restore would destroy. */
    public void requireNoData() {
        if (!isBeingRestored() && DATA.stream().map(directory::resolve).anyMatch(Files::exists)) {
            throw new IdentityException(
                    "data directory " + directory + " is not empty: move it away, or name another --data-dir");
        }
    }

    /**
     * Returns the latest modification time of the log's files, or of the snapshots if there is no log, or
     * {@link Instant#EPOCH} if there is neither.
     */
    public Instant lastWritten() throws IOException {
        Instant log = lastWritten("log");
        return log.isAfter(Instant.EPOCH) ? log : lastWritten("snapshots");
    }

    private Instant lastWritten(String name) throws IOException {
        Instant last = Instant.EPOCH;
        Path place = Salvage.placeOf(directory, name).resolve(name);
        if (Files.isDirectory(place)) {
            try (Stream<Path> files = Files.walk(place, FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Instant written = Files.getLastModifiedTime(file).toInstant();
                    last = written.isAfter(last) ? written : last;
                }
            }
        }
        return last;
    }

    /**
     * Verifies the directory by loading each group's snapshot and replaying its log in memory.
     *
     * @throws io.mandate.server.files.DamagedFileException if a file is damaged
     */
    public void readBack() throws IOException {
        new Salvage(options).requireUndamaged();
    }

    /**
     * What is readable of a node's data.
     *
     * @param clusterId 0 if it is unknown
     * @param objection why a new cluster must not start automatically with these data; null if it may
     */
    public record Salvaged(
            long clusterId, List<Keyspace> groups, @Nullable String objection) {}

    /**
     * Reads what is readable, and logs what is lost. No file changes.
     *
     * @throws IdentityException if the directory has no readable data
     */
    public Salvaged salvage(long nowMicros) throws IOException {
        Salvage salvage = new Salvage(options);
        salvage.report();
        salvage.requireData();
        salvage.keepLead(nowMicros);
        return new Salvaged(
                salvage.clusterId(),
                salvage.keyspaces(),
                salvage.checkAuthentication().orElse(null));
    }

    /**
     * Marks the directory so that no node starts on it. The caller must then call {@link #finishSettingAside}, also
     * after a crash.
     */
    public void beginSettingAside() throws IOException {
        Files.createDirectories(directory.resolve(SETTING_ASIDE));
        PrivateFiles.write(directory.resolve(Identity.RESTORING), out -> {});
    }

    /**
     * Moves the node's data, its marker files and the file {@code other} into a new subdirectory, which is never
     * deleted automatically. Does nothing if they have been moved already.
     */
    public void finishSettingAside(Path other) throws IOException {
        Path unfinished = directory.resolve(SETTING_ASIDE);
        if (!Files.exists(unfinished)) {
            return;
        }
        List<String> names = new ArrayList<>(DiskRepair.DATA);
        names.addAll(
                List.of(DiskRepair.UNFINISHED, RefusedDisk.FILE, NewerDisk.FILE, String.valueOf(other.getFileName())));
        for (String name : names) {
            if (Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                Files.move(directory.resolve(name), unfinished.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        PrivateFiles.fsyncNameOf(unfinished.resolve("log"));
        PrivateFiles.fsyncNameOf(unfinished);
        int number = 1;
        while (Files.exists(directory.resolve(SET_ASIDE + number), LinkOption.NOFOLLOW_LINKS)) {
            number++;
        }
        Files.move(unfinished, directory.resolve(SET_ASIDE + number), StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.fsyncNameOf(unfinished);
        LOG.warn("files-set-aside directory={}", directory.resolve(SET_ASIDE + number));
    }

    /**
     * Deletes all data, and gives cluster and members new ids; returns the cluster's id.
     *
     * @param origin the seed of the new ids, which must be the same on all members of the new cluster
     */
    public long beginRestore(String origin, Instant now) throws IOException {
        if (isBeingRestored() && Files.exists(directory.resolve(SETTING_ASIDE))) {
            throw new IdentityException("data directory " + directory + " has the files of a forced start that was"
                    + " interrupted: repeat the start with --force-new-cluster, or name another --data-dir");
        }
        PrivateFiles.write(directory.resolve(Identity.RESTORING), out -> {});
        for (String name : DATA) {
            delete(directory.resolve(name));
        }
        LongUnaryOperator renamed = RestoredIds.renaming(origin, options.peers().size(), now);
        options = options.in(
                renamed.applyAsLong(options.clusterId()),
                renamed.applyAsLong(options.memberId()),
                options.peers().entrySet().stream()
                        .collect(Collectors.toMap(peer -> renamed.applyAsLong(peer.getKey()), Map.Entry::getValue)));
        return options.clusterId();
    }

    private static void delete(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Writes the snapshot from which a group of the new cluster starts. */
    public void restore(int group, Keyspace keyspace) {
        SnapshotFiles.of(options, group)
                .write(keyspace.capture(), new Snapshot(RESTORED, Members.initialConfiguration(options)));
    }

    /** Turns the directory into a node's data directory, when all groups are restored. */
    public void finishRestore() throws IOException {
        try (SegmentLog log = createLog()) {
            LogBatch batch = new LogBatch();
            for (int group = 0; group < options.settings().groups(); group++) {
                batch.reset(group, RESTORED.index() + 1);
                batch.note(group, EntryCodec.writeHardState(new HardState(RESTORED.term(), HardState.NOBODY)));
            }
            log.write(batch);
        }
        PrivateFiles.fsyncNameOf(directory.resolve("snapshots").resolve("0"));
        Identity.open(options, lock).initialize();
        Files.delete(directory.resolve(Identity.RESTORING));
        PrivateFiles.fsyncNameOf(directory.resolve(Identity.RESTORING));
    }

    private SegmentLog createLog() {
        return SegmentLog.open(
                directory.resolve("log"),
                SegmentLogOptions.forGroups(options.settings().groups(), true),
                SegmentLog.fsyncDurations());
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}

package io.mandate.server.raft.host;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.raft.Ballot;
import io.mandate.raft.Configuration;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.FoundDamage;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.codec.LogEntries;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.RestoredIds;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import io.mandate.server.raft.snapshot.StartingSnapshot;
import io.mandate.server.raft.transport.PeerVersions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The data directory of a node that does not run, locked until this is closed. Used by one thread. */
public final class StoppedNode implements AutoCloseable {
    /** The file by which {@link #finishRestore} knows that the node's flags still name the lost cluster. */
    public static final String FORCED = Identity.FORCED;

    private static final List<String> DATA = List.of("identity", "members", "log", "snapshots");

    /** A new cluster's log begins after this, so every member that joins later is sent the snapshot. */
    static final Position RESTORED = new Position(1, 1);

    private final Path directory;
    private final FileChannel lock;
    private ReplicaOptions options;

    private StoppedNode(ReplicaOptions options, FileChannel lock) {
        this.directory = options.dataDirectory();
        this.options = options;
        this.lock = lock;
    }

    /**
     * Creates the directory if it is missing.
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

    /** Throws an {@link IdentityException} if a restore would destroy something */
    public void requireNoData() {
        if (!isBeingRestored() && DATA.stream().map(directory::resolve).anyMatch(Files::exists)) {
            throw new IdentityException(
                    "data directory " + directory + " is not empty: move it away, or name another --data-dir");
        }
    }

    /**
     * The cluster that the data belong to.
     *
     * @throws IdentityException if the directory has no data, or those of another node
     */
    public long clusterId() {
        if (!Files.exists(directory.resolve("identity"))) {
            throw new IdentityException(
                    "data directory " + directory + " has no data of which to make a new cluster: check --data-dir");
        }
        return Identity.open(options, lock).options().clusterId();
    }

    /** When the log was last written, by the file system; {@link Instant#EPOCH} if there is none. */
    public Instant lastWritten() throws IOException {
        Instant last = Instant.EPOCH;
        if (Files.isDirectory(directory.resolve("log"))) {
            try (Stream<Path> files = Files.list(directory.resolve("log"))) {
                for (Path file : files.toList()) {
                    Instant written = Files.getLastModifiedTime(file).toInstant();
                    last = written.isAfter(last) ? written : last;
                }
            }
        }
        return last;
    }

    /**
     * The keyspace of each group after all entries of its log: the node does not know which of the last ones were
     * acknowledged.
     */
    public List<Keyspace> replay() {
        try (SegmentLog log = openLog(false)) {
            return IntStream.range(0, options.settings().groups())
                    .mapToObj(group -> replay(log, group))
                    .toList();
        }
    }

    private Keyspace replay(SegmentLog log, int group) {
        SnapshotFiles files = SnapshotFiles.of(Identity.open(options, lock).options(), group);
        Optional<SnapshotFiles.Loaded> loaded = new StartingSnapshot(files, log).load(new FoundDamage());
        Keyspace keyspace =
                loaded.map(SnapshotFiles.Loaded::content).orElseGet(() -> new Keyspace(KeyspaceLimits.DEFAULT));
        Position last = loaded.map(file -> file.stored().snapshot())
                .orElse(Snapshot.initial(Configuration.EMPTY))
                .last();
        if (LogEntries.continues(log, group, last, PeerVersions.SUPPORTED, directory)) {
            new LogEntries(log, group, last.index() + 1, PeerVersions.SUPPORTED).forEachRemaining(entry -> {
                if (entry.content() instanceof RequestBatch batch) {
                    batch.requests(PeerVersions.SUPPORTED)
                            .forEach(request -> keyspace.apply(entry.index(), entry.term(), request, batch.rules(0)));
                    trim(keyspace);
                }
            });
        }
        return keyspace;
    }

    /** A log can hold many times the quota, if it was compacted on the way. */
    private void trim(Keyspace keyspace) {
        for (boolean more = true; more; ) {
            more = keyspace.trim(Integer.MAX_VALUE);
        }
        MemoryBudget.ofThisJvm()
                .requireRoomFor(keyspace.sizeBytes(), options.settings().groups());
    }

    /**
     * Deletes all data, and gives cluster and members new ids; returns that of the cluster.
     *
     * @param origin the same on all members of the new cluster
     */
    public long beginRestore(String origin, Instant now) throws IOException {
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

    /** Writes what a group begins with. */
    public void restore(int group, Keyspace keyspace) {
        SnapshotFiles.of(options, group)
                .write(keyspace.capture(), new Snapshot(RESTORED, Members.initialConfiguration(options)));
    }

    /** Makes the directory that of a node, when all groups are restored. */
    public void finishRestore() throws IOException {
        try (SegmentLog log = openLog(true)) {
            LogBatch batch = new LogBatch();
            for (int group = 0; group < options.settings().groups(); group++) {
                batch.reset(group, RESTORED.index() + 1);
                batch.note(group, EntryCodec.writeBallot(new Ballot(RESTORED.term(), Ballot.NOBODY)));
            }
            log.write(batch);
        }
        PrivateFiles.forceNameOf(directory.resolve("snapshots").resolve("0"));
        Identity.open(options, lock).initialize();
        Files.delete(directory.resolve(Identity.RESTORING));
        PrivateFiles.forceNameOf(directory.resolve(Identity.RESTORING));
    }

    private SegmentLog openLog(boolean create) {
        return SegmentLog.open(
                directory.resolve("log"),
                SegmentLogOptions.forGroups(options.settings().groups(), create),
                SegmentLog.forceDurations());
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}

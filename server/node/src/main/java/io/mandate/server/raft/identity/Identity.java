package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DirectoryLock;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.files.SmallFile;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The identity of a data directory: the cluster and member that it belongs to, and its incarnation, a random id of this
 * disk. It also holds the incarnations that the other members had when they last connected.
 *
 * <p>A member whose disk was emptied has lost its votes and its acknowledged entries. If it voted again, a leader
 * without acknowledged writes could be elected. So each disk has an incarnation, generated when it is initialized;
 * every member stores durably the incarnation of every other member, and rejects a member with a different one. A node
 * that has lost its disk must rejoin under a new member id, see {@link ClusterJoin}.
 *
 * <p>Thread-safe. The data directory is locked against other processes until this is closed.
 */
public final class Identity implements AutoCloseable {
    /** While this file exists, no node starts on the directory. */
    public static final String RESTORING = "restore-unfinished";

    /**
     * The marker file of an unfinished first start. While it exists, a log without an identity is not damage: that
     * start has left the log, which has no entries.
     */
    private static final String INITIALIZING = "first-start-unfinished";

    /** The marker file that exists from a start with {@code --force-new-cluster} until the first start without it. */
    public static final String FORCED = "forced";

    private final ReplicaOptions options;
    private final UUID incarnation;
    private final boolean fresh;
    private final DirectoryLock lock;
    private final KnownDisks disks;
    private final boolean bootstrapped;
    private final SmallFile identityFile;

    /** Whether the files {@code identity} and {@code members} exist. Until they do, the node takes no part in Raft. */
    private boolean initialized;

    private boolean replacesLostDisk;

    /**
     * The name and cluster token under which the directory was created, or last served. They may change between starts,
     * and do not determine the node's ids.
     */
    private volatile String servedAs;

    /** Whether the directory had the mark of a {@link CopiedDisk} when it was opened. */
    private final boolean wasCopy;

    /**
     * @param options the node's options, with the cluster id, member id and initial members that belong to this disk
     */
    private Identity(
            ReplicaOptions options, UUID incarnation, boolean fresh, boolean bootstrapped, DirectoryLock lock) {
        this.options = options;
        this.incarnation = incarnation;
        this.fresh = fresh;
        this.bootstrapped = bootstrapped;
        this.lock = lock;
        this.identityFile = new SmallFile(options.dataDirectory().resolve(IdentityFile.FILE), incarnation);
        this.disks = new KnownDisks(options.dataDirectory(), incarnation);
        this.initialized = !fresh;
        this.wasCopy = !fresh && Files.exists(options.dataDirectory().resolve(CopiedDisk.FILE));
        this.servedAs = fresh ? options.node() : identityFile.read().getOrDefault(IdentityFile.NODE, "");
        if (initialized) {
            disks.load();
        }
    }

    /**
     * Opens the data directory. An empty directory is not initialized here but by {@link #initialize}, after the other
     * members had the chance to reject this node, so that a rejected node leaves it empty.
     *
     * @throws IdentityException if it has another number of groups or an unknown format, or is in use
     * @throws DamagedFileException if {@code identity} or {@code members} is damaged or missing
     * @throws UncheckedIOException if it cannot be created or written; the message has the cause and the remedy
     */
    public static Identity open(ReplicaOptions options) {
        if (!Files.exists(options.dataDirectory().resolve(RESTORING))) {
            MistakenDirectory.requireNoneMeant(options);
        }
        return locked(options.dataDirectory(), lock -> open(options, lock));
    }

    /**
     * Has the cluster replace a damaged data directory, and opens the empty one that takes its place.
     *
     * @throws DamagedFileException if the cluster does not agree; no file has changed then
     */
    public static Identity repair(ReplicaOptions options, DamagedFileException damage) {
        UUID incarnation = UUID.randomUUID();
        return locked(options.dataDirectory(), lock -> {
            MemberResponse cluster = new DiskRepair(options, damage)
                    .run(others -> ClusterJoin.ask(
                            options, ClusterJoin.request(options, incarnation), others, DiskRepair.MILLIS_MAX));
            return new Identity(placeIn(cluster, options, incarnation), incarnation, true, false, lock);
        });
    }

    /**
     * Returns the name and cluster token of the node that a data directory belongs to; empty if they cannot be read.
     */
    public static Optional<String> ownerOf(Path directory) {
        return Optional.ofNullable(IdentityFile.in(directory).get(IdentityFile.NODE));
    }

    private interface Opening {
        Identity open(DirectoryLock lock) throws IOException;
    }

    /**
     * Locks a data directory that exists.
     *
     * @throws IdentityException if another node uses it
     */
    public static DirectoryLock lock(Path directory) throws IOException {
        return DirectoryLock.tryAcquire(directory)
                .orElseThrow(() -> new IdentityException(
                        "data directory " + directory + " is in use by another node; give each its own --data-dir"));
    }

    private static Identity locked(Path directory, Opening opening) {
        try {
            PrivateFiles.createDirectory(directory);
            DirectoryLock lock = lock(directory);
            try {
                if (Files.exists(directory.resolve(RESTORING))) {
                    throw new IdentityException(
                            "the restore of data directory " + directory + " was interrupted: repeat"
                                    + " 'mandate snapshot restore', or the start with --force-new-cluster");
                }
                return opening.open(lock);
            } catch (IOException | RuntimeException refused) {
                lock.close();
                throw refused;
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(unusable(directory, failed), failed);
        }
    }

    private static String unusable(Path directory, IOException failed) {
        return "cannot use data directory " + directory + ": "
                + fileInPathOf(directory)
                        .map(file -> file + " is a file, not a directory")
                        .orElseGet(() -> DiskFault.reason(failed))
                + ". Choose another one with --data-dir, or make this one a directory that the node may write";
    }

    private static Optional<Path> fileInPathOf(Path directory) {
        return Stream.<Path>iterate(directory.toAbsolutePath(), Objects::nonNull, Path::getParent)
                .filter(path -> Files.exists(path) && !Files.isDirectory(path))
                .findFirst();
    }

    /** As {@link #open(ReplicaOptions)}, for a caller that has the lock. */
    public static Identity open(ReplicaOptions options, DirectoryLock lock) {
        Path directory = options.dataDirectory();
        boolean restoring = Files.exists(directory.resolve(RESTORING));
        if (!restoring) {
            RefusedDisk.requireNotRefused(options);
        }
        Map<String, String> found = DurableProperties.read(directory.resolve(IdentityFile.FILE));
        if (!Files.exists(directory.resolve(IdentityFile.FILE))) {
            if (!restoring) {
                requireNoMarkOfDamage(directory);
                requireNoData(directory);
            }
            UUID incarnation = UUID.randomUUID();
            if (!options.joinExisting()) {
                return new Identity(options, incarnation, true, true, lock);
            }
            MemberRequest join = ClusterJoin.request(options, incarnation);
            ReplicaOptions place = placeIn(ClusterJoin.ask(options, join), options, incarnation);
            Identity joined = new Identity(place, incarnation, true, false, lock);
            joined.replacesLostDisk = place.memberId() == join.id();
            return joined;
        }
        NewerDisk.requireUnmarked(directory);
        DirectoryFormat.require(directory, found);
        IdentityFile.requireGroups(directory, options.settings().groups(), found);
        requireNoMarkOfDamage(directory);
        DirectoryFormat.upgrade(directory, found);
        return new Identity(
                options.in(
                        Long.parseUnsignedLong(found.getOrDefault(IdentityFile.CLUSTER, ""), IdentityFile.HEX),
                        Long.parseUnsignedLong(found.getOrDefault(IdentityFile.MEMBER, ""), IdentityFile.HEX),
                        IdentityFile.membersOf(found)),
                UUID.fromString(found.getOrDefault("incarnation", "")),
                false,
                Boolean.parseBoolean(found.get("bootstrapped")),
                lock);
    }

    private static void requireNoMarkOfDamage(Path directory) {
        DiskRepair.requireFinished(directory);
        UntrustedDisk.requireTrusted(directory);
    }

    private static ReplicaOptions placeIn(MemberResponse cluster, ReplicaOptions options, UUID incarnation) {
        Map<Long, InetSocketAddress> members = new TreeMap<>();
        for (ClusterMember member : cluster.members().list()) {
            members.put(member.id(), ClusterMember.address(member.peerUrl()));
        }
        long self = cluster.members().list().stream()
                .filter(member -> member.disk().equals(incarnation))
                .findFirst()
                .orElseThrow(() -> new IdentityException("the cluster has given this node's place to another one: "
                        + cluster.members().list() + ". Start only one node with this peer URL"))
                .id();
        return options.in(cluster.clusterId(), self, members);
    }

    /**
     * Throws if a directory without an identity file has members, a log or snapshots. It has then lost its identity,
     * and must not be mistaken for a new directory.
     */
    private static void requireNoData(Path directory) {
        if (hasData(directory)) {
            throw new DamagedFileException(
                    directory.resolve(IdentityFile.FILE) + " is missing, but the directory has data");
        }
    }

    /** Whether a directory holds a node's data, even if its files are damaged. */
    public static boolean hasData(Path directory) {
        return Files.exists(directory.resolve(IdentityFile.FILE))
                || (!Files.exists(directory.resolve(INITIALIZING))
                        && (Files.exists(directory.resolve(KnownDisks.FILE))
                                || hasFiles(directory.resolve("log"))
                                || hasFiles(directory.resolve("snapshots"))));
    }

    private static boolean hasFiles(Path directory) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.anyMatch(Files::isRegularFile);
        } catch (IOException failed) {
            throw new UncheckedIOException(unusable(directory, failed), failed);
        }
    }

    private void store() {
        identityFile.write(Map.of(
                "format",
                DirectoryFormat.PRESENT,
                IdentityFile.NODE,
                options.node(),
                IdentityFile.CLUSTER,
                Long.toHexString(options.clusterId()),
                IdentityFile.MEMBER,
                Long.toHexString(options.memberId()),
                "members",
                Members.initial(options).peerUrls().entrySet().stream()
                        .map(member -> Long.toHexString(member.getKey()) + "@" + member.getValue())
                        .collect(Collectors.joining(" ")),
                "groups",
                Integer.toString(options.settings().groups()),
                "incarnation",
                incarnation.toString(),
                "bootstrapped",
                Boolean.toString(bootstrapped),
                FORCED,
                Boolean.toString(Files.exists(options.dataDirectory().resolve(FORCED)))));
    }

    /**
     * Returns whether {@code --force-new-cluster} may have created this cluster, in which case the node's flags still
     * name the lost one. Release 1230f2af did not record that, so for its directories the result is true if the stored
     * peer URL equals the configured one.
     */
    boolean mayBeForced(ReplicaOptions flags) {
        String recorded = identityFile.read().get(FORCED);
        return recorded == null
                ? Members.isSameUrl(flags.peerUrl(flags.ownAddress()), options.peerUrl(options.ownAddress()))
                : Boolean.parseBoolean(recorded);
    }

    public PeerHello hello(PeerVersions versions, String peerUrl) {
        if (wasCopy) {
            CopiedDisk.warn(options, peerUrl);
        }
        return new PeerHello(
                versions,
                options.clusterId(),
                options.memberId(),
                options.settings().groups(),
                incarnation,
                wasCopy ? "" : peerUrl);
    }

    /** The node's options, with the ids that this disk has. */
    public ReplicaOptions options() {
        return options;
    }

    /** Whether the directory was empty when it was opened. */
    public boolean isFresh() {
        return fresh;
    }

    /** Whether the directory was empty, and has just taken the place of a member that had another disk. */
    public boolean replacesLostDisk() {
        return replacesLostDisk;
    }

    /**
     * Writes the marker of an unfinished first start. Must be called before the log of a fresh directory is created, so
     * that the directory still counts as fresh after a crash.
     */
    public synchronized void beginInitializing() {
        Path marker = options.dataDirectory().resolve(INITIALIZING);
        if (!initialized && !Files.exists(marker)) {
            try {
                Files.createFile(marker);
                PrivateFiles.fsyncNameOf(marker);
            } catch (IOException failed) {
                throw new UncheckedIOException(unusable(options.dataDirectory(), failed), failed);
            }
        }
    }

    /**
     * Writes the identity files if the directory is fresh. Must be called at each start, before any entry or vote is
     * stored.
     */
    public synchronized void initialize() {
        try {
            if (!initialized) {
                // The marker files describe the directory's previous contents, and must not apply to the new identity.
                deleteMark(RefusedDisk.FILE);
                deleteMark(UntrustedDisk.FILE);
                deleteMark(NewerDisk.FILE);
                deleteMark(CopiedDisk.FILE);
                deleteMark(DiskRepair.HIGH_WATER);
                disks.create();
                store();
                initialized = true;
                DiskRepair.finish(options.dataDirectory());
            }
            deleteMark(INITIALIZING);
        } catch (IOException failed) {
            throw new UncheckedIOException(unusable(options.dataDirectory(), failed), failed);
        }
    }

    /**
     * Returns the stored name and cluster token if the node was started with different ones and has not served under
     * those yet; otherwise empty.
     */
    public Optional<String> formerName() {
        return Optional.of(servedAs).filter(stored -> !stored.equals(options.node()));
    }

    /**
     * Records that the cluster has accepted this node under its present name and address: stores the name, and deletes
     * the marker of a {@link CopiedDisk}. It may wait for an fsync.
     */
    public synchronized void served() throws IOException {
        if (wasCopy) {
            deleteMark(CopiedDisk.FILE);
        }
        if (formerName().isPresent()) {
            identityFile.change(IdentityFile.NODE, options.node());
            servedAs = options.node();
        }
    }

    private void deleteMark(String name) throws IOException {
        Path mark = options.dataDirectory().resolve(name);
        if (Files.deleteIfExists(mark)) {
            PrivateFiles.fsyncNameOf(mark);
        }
    }

    /** The small files of the directory, which the scrub checks and heals. */
    public List<SmallFile> files() {
        return List.of(identityFile, disks.file());
    }

    /** Whether the node was there when the cluster began; otherwise a leader has added it. */
    public boolean isBootstrapped() {
        return bootstrapped;
    }

    /** Returns why a node cannot belong to this cluster, if it cannot. Both nodes print the reason. */
    public Optional<String> rejectionReason(PeerHello other) {
        if (other.clusterId() != options.clusterId()) {
            return Optional.of(JoinHandshake.OTHER_CLUSTER + Long.toHexString(other.clusterId()) + ", the other to "
                    + Long.toHexString(options.clusterId())
                    + ": check --initial-cluster and --initial-cluster-token on both; a member that was added needs"
                    + " --initial-cluster-state existing");
        }
        return rejectionOfGroups(other.groups(), options.settings().groups());
    }

    /** Returns why a node with this number of groups is rejected, if it is. */
    public static Optional<String> rejectionOfGroups(int others, int own) {
        return others == own
                ? Optional.empty()
                : Optional.of("one node was started with --groups " + others + ", the other with --groups " + own
                        + ": the number is fixed when the cluster is bootstrapped and must be the same on all members");
    }

    /** The disks of the other members. */
    public KnownDisks disks() {
        return disks;
    }

    @Override
    public void close() {
        disks.close();
        try {
            lock.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}

package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The owner of this disk, and the disks of the other members when they last connected.
 *
 * <p>A member whose disk was emptied has lost its votes and its acknowledged entries. If it voted again, a leader
 * without acknowledged writes could be elected. So each disk has an incarnation, generated when it is initialized;
 * every member stores durably the incarnation of every other member, and rejects a member with a different one. The
 * node must ask the cluster for another id, see {@link ClusterJoin}.
 *
 * <p>Thread-safe. The data directory is locked against other processes until this is closed.
 */
public final class Identity implements AutoCloseable {
    /** While this file exists, no node starts on the directory. */
    public static final String RESTORING = "restore-unfinished";

    /** While this file exists, a log without an identity is what a first start has left, and has no entries. */
    private static final String INITIALIZING = "first-start-unfinished";

    private static final int HEX = 16;

    private final ReplicaOptions options;
    private final UUID incarnation;
    private final boolean fresh;
    private final FileChannel lockFile;
    private final Map<String, String> incarnations;
    private final boolean bootstrapped;
    private final SmallFile identityFile;
    private final SmallFile membersFile;

    /** Whether the files exist. Until then the node takes no part in Raft, and what it learns can wait in memory. */
    private boolean initialized;

    /** @param options with the ids that this disk has, and the members that it knew first */
    private Identity(
            ReplicaOptions options, UUID incarnation, boolean fresh, boolean bootstrapped, FileChannel lockFile) {
        this.options = options;
        this.incarnation = incarnation;
        this.fresh = fresh;
        this.bootstrapped = bootstrapped;
        this.lockFile = lockFile;
        this.identityFile = new SmallFile(options.dataDirectory().resolve("identity"), incarnation);
        this.membersFile = new SmallFile(options.dataDirectory().resolve("members"), incarnation);
        this.incarnations = new TreeMap<>();
        this.initialized = !fresh;
        if (initialized) {
            identityFile.read();
            incarnations.putAll(membersFile.read());
        }
    }

    /**
     * Opens the data directory. An empty one is initialized by {@link #initialize}, once no other member has rejected
     * this one, so that it stays empty if one has.
     *
     * @throws IdentityException if it belongs to another member or cluster, or is in use
     * @throws DamagedFileException if {@code identity} or {@code members} is damaged or missing
     * @throws UncheckedIOException if it cannot be created or written; the message has the cause and the remedy
     */
    public static Identity open(ReplicaOptions options) {
        Path directory = options.dataDirectory();
        try {
            PrivateFiles.createDirectory(directory);
            FileChannel lockFile = lock(directory);
            try {
                if (Files.exists(directory.resolve(RESTORING))) {
                    throw new IdentityException(
                            "the restore of data directory " + directory + " was interrupted: repeat"
                                    + " 'mandate snapshot restore', or the start with --force-new-cluster");
                }
                return open(options, lockFile);
            } catch (RuntimeException refused) {
                lockFile.close();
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
    public static Identity open(ReplicaOptions options, FileChannel lockFile) {
        Path directory = options.dataDirectory();
        Map<String, String> found = DurableProperties.read(directory.resolve("identity"));
        if (!Files.exists(directory.resolve("identity"))) {
            requireNoData(directory);
            UUID incarnation = UUID.randomUUID();
            return options.joinExisting()
                    ? new Identity(joined(options, incarnation), incarnation, true, false, lockFile)
                    : new Identity(options, incarnation, true, true, lockFile);
        }
        DirectoryFormat.require(directory, found);
        requireNode(directory, options.node(), found);
        requireGroups(directory, options.settings().groups(), found);
        DirectoryFormat.upgrade(directory, found);
        return new Identity(
                options.in(
                        Long.parseUnsignedLong(found.getOrDefault("cluster", ""), HEX),
                        Long.parseUnsignedLong(found.getOrDefault("member", ""), HEX),
                        readMembers(found.getOrDefault("members", ""))),
                UUID.fromString(found.getOrDefault("incarnation", "")),
                false,
                Boolean.parseBoolean(found.get("bootstrapped")),
                lockFile);
    }

    private static ReplicaOptions joined(ReplicaOptions options, UUID incarnation) {
        MemberResponse cluster = ClusterJoin.ask(options, incarnation);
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

    private static Map<Long, InetSocketAddress> readMembers(String text) {
        Map<Long, InetSocketAddress> members = new TreeMap<>();
        for (String member : text.split(" ", -1)) {
            int at = member.indexOf('@');
            members.put(
                    Long.parseUnsignedLong(member.substring(0, at), HEX),
                    ClusterMember.address(member.substring(at + 1)));
        }
        return members;
    }

    public static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException sameProcess) {
            // refused below, as if another process held the lock
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
        channel.close();
        throw new IdentityException(
                "data directory " + directory + " is in use by another node; give each its own --data-dir");
    }

    /** A directory with a log or snapshots has lost its identity, and must not be taken for a new one. */
    private static void requireNoData(Path directory) {
        if (Files.exists(directory.resolve(INITIALIZING)) || Files.exists(directory.resolve(RESTORING))) {
            return;
        }
        if (hasFiles(directory.resolve("log")) || hasFiles(directory.resolve("snapshots"))) {
            throw new DamagedFileException(directory.resolve("identity") + " is missing, but the directory has data");
        }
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

    private static void requireNode(Path directory, String node, Map<String, String> found) {
        String owner = found.get("node");
        if (!node.equals(owner)) {
            throw new IdentityException("data directory " + directory + " belongs to another node or cluster: to "
                    + owner + ", and this is " + node + ". Check --data-dir, --name and --initial-cluster-token");
        }
    }

    private static void requireGroups(Path directory, int groups, Map<String, String> found) {
        String initialGroups = found.get("groups");
        if (!Integer.toString(groups).equals(initialGroups)) {
            throw new IdentityException("data directory " + directory + " was initialized with --groups "
                    + initialGroups + " and is now opened with --groups " + groups
                    + ": the number is fixed when a cluster is bootstrapped. Start with --groups " + initialGroups
                    + ", or bootstrap a new cluster with empty data directories");
        }
    }

    private void store() {
        identityFile.write(
                Map.of(
                        "format", DirectoryFormat.PRESENT,
                        "node", options.node(),
                        "cluster", Long.toHexString(options.clusterId()),
                        "member", Long.toHexString(options.memberId()),
                        "members",
                                Members.initial(options).peerUrls().entrySet().stream()
                                        .map(member -> Long.toHexString(member.getKey()) + "@" + member.getValue())
                                        .collect(Collectors.joining(" ")),
                        "groups", Integer.toString(options.settings().groups()),
                        "incarnation", incarnation.toString(),
                        "bootstrapped", Boolean.toString(bootstrapped)));
    }

    public PeerHello hello(PeerVersions versions, String peerUrl) {
        return new PeerHello(
                versions,
                options.clusterId(),
                options.memberId(),
                options.settings().groups(),
                incarnation,
                peerUrl);
    }

    /** The node's options, with the ids that this disk has. */
    public ReplicaOptions options() {
        return options;
    }

    /** Whether the directory was empty when it was opened. */
    public boolean isFresh() {
        return fresh;
    }

    /** Must be called before the log of a fresh directory is created, so that a crash leaves the directory fresh. */
    public synchronized void beginInitializing() {
        Path marker = options.dataDirectory().resolve(INITIALIZING);
        if (!initialized && !Files.exists(marker)) {
            try {
                Files.createFile(marker);
                PrivateFiles.forceNameOf(marker);
            } catch (IOException failed) {
                throw new UncheckedIOException(unusable(options.dataDirectory(), failed), failed);
            }
        }
    }

    /** Makes the directory this member's. Must be called at each start, before any entry or vote is stored in it. */
    public synchronized void initialize() {
        if (!initialized) {
            membersFile.write(incarnations);
            store();
            initialized = true;
        }
        Path marker = options.dataDirectory().resolve(INITIALIZING);
        try {
            if (Files.deleteIfExists(marker)) {
                PrivateFiles.forceNameOf(marker);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(unusable(options.dataDirectory(), failed), failed);
        }
    }

    /** The small files of the directory, which the scrub checks and heals. */
    public List<SmallFile> files() {
        return List.of(identityFile, membersFile);
    }

    /** Whether the node was there when the cluster began; otherwise a leader has added it. */
    public boolean isBootstrapped() {
        return bootstrapped;
    }

    /** Returns why a node cannot belong to this cluster, if it cannot. Both nodes print the reason. */
    public Optional<String> rejectionReason(PeerHello other) {
        if (other.clusterId() != options.clusterId()) {
            return Optional.of("one node belongs to cluster " + Long.toHexString(other.clusterId()) + ", the other to "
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

    /**
     * Returns why a member's disk is rejected, if it is.
     *
     * @param stored whether to store the disk durably if it is the member's first
     */
    public synchronized Optional<String> rejectionOfDisk(PeerHello other, boolean stored) {
        String member = Long.toHexString(other.memberId());
        String known = incarnations.get(member);
        String incarnationOfOther = other.incarnation().toString();
        if (known != null && !known.equals(incarnationOfOther)) {
            return Optional.of("member " + member
                    + " had another disk before: a node that lost its disk must not vote again;"
                    + " start it with an empty --data-dir and --initial-cluster-state existing");
        }
        if (known == null && stored) {
            incarnations.put(member, incarnationOfOther);
            if (initialized) {
                membersFile.write(incarnations);
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        try {
            lockFile.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}

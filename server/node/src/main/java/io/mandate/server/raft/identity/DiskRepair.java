package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.MemberResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a node whose data directory is damaged, by treating it like a lost disk: the node {@linkplain ClusterJoin
 * joins} again under a new member id, so the votes and entries that it may have forgotten no longer count.
 *
 * <ol>
 *   <li>The cluster decides the replacement. That takes a majority without this node, which has every acknowledged
 *       write. Until then no file changes.
 *   <li>The files move to {@value #UNFINISHED}. While that exists, every start begins again at step 1, so a crash
 *       leaves neither half a directory nor an empty one that could begin a cluster.
 *   <li>The node creates its new files, and {@link #finish} gives the directory with the old files, the <em>copy</em>,
 *       its final name.
 *   <li>Older copies are deleted when the node has caught up in all groups. Step 1 proves a majority only in group 0,
 *       so until then a copy may be the last place that has an entry of another group.
 * </ol>
 */
public final class DiskRepair {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRepair.class);

    /**
     * How long the node waits for the cluster to agree, which is long enough for an election. If the repair fails, a
     * service manager restarts the node, which then asks again.
     */
    static final long MILLIS_MAX = 20_000;

    public static final String UNFINISHED = "damaged.unfinished";

    /** The name prefix of the copies. They are numbered from 1, the most recent first. */
    private static final String COPY = "damaged.";

    public static final String LATEST = COPY + 1;

    /** How many copies are kept. The number is small because each can be as large as the node's data. */
    private static final int COPIES_KEPT = 2;

    /**
     * The name of the file with the numbers that {@code --force-new-cluster} needs even if it cannot read the log; see
     * {@code HighWaterMarks}.
     */
    public static final String HIGH_WATER = "high-water";

    /** The node's own files, which a repair moves aside. Other files may be the operator's, and are left in place. */
    public static final List<String> DATA =
            List.of(IdentityFile.FILE, KnownDisks.FILE, "log", "snapshots", UntrustedDisk.FILE, HIGH_WATER);

    private final ReplicaOptions node;
    private final DamagedFileException damage;
    private final Path directory;
    private final Path copy;

    /** The caller has locked the directory. */
    DiskRepair(ReplicaOptions node, DamagedFileException damage) {
        this.node = node;
        this.damage = damage;
        this.directory = node.dataDirectory();
        this.copy = directory.resolve(UNFINISHED);
    }

    /** Whether a directory has the files that a repair or a forced start has set aside. */
    static boolean isCopy(Path place) {
        return String.valueOf(place.getFileName()).matches("(damaged|before-force-new-cluster)\\.[0-9]+");
    }

    /** Throws a {@link DamagedFileException} if a repair was interrupted. */
    static void requireFinished(Path directory) {
        if (Files.exists(directory.resolve(UNFINISHED))) {
            throw new DamagedFileException("a repair was interrupted after it had begun to move this node's files to "
                    + directory.resolve(UNFINISHED));
        }
    }

    /**
     * Takes steps 1 and 2, and returns the cluster's answer.
     *
     * @param join asks the members at some addresses for the node's place
     * @throws DamagedFileException if the cluster has not agreed
     */
    MemberResponse run(Function<List<InetSocketAddress>, MemberResponse> join) throws IOException {
        MemberResponse cluster = agreement(join);
        setAside();
        LOG.warn("disk-replaced problem={} damaged-files={}", Quoted.of(damage.problem()), directory.resolve(LATEST));
        return cluster;
    }

    private MemberResponse agreement(Function<List<InetSocketAddress>, MemberResponse> join) {
        List<InetSocketAddress> others = others();
        if (others.isEmpty()) {
            throw damage.withRemedy("This node knows no other member that could repair it, and has left its files as"
                    + " they are. If there are other members, name them in --initial-cluster. If not, start it with"
                    + " --force-new-cluster, which takes what is readable and says what is lost; or move the data"
                    + " directory away, and restore a backup with 'mandate snapshot restore'");
        }
        LOG.warn(
                "disk-damaged problem={} asking={} timeout-ms={} remedy=\"none, if a majority of these members runs\"",
                Quoted.of(damage.problem()),
                others.stream().map(node::peerUrl).toList(),
                MILLIS_MAX);
        try {
            MemberResponse cluster = join.apply(others);
            requireSameCluster(cluster);
            return cluster;
        } catch (IdentityException refused) {
            throw damage.withRemedy("The other members have not repaired this node, and it has left its files as they"
                    + " are: " + refused.getMessage() + ". Start it again when a majority runs without it. If none"
                    + " can, start the member with the most data with --force-new-cluster, which takes what is readable"
                    + " even from this node's damaged files, or restore a backup");
        }
    }

    /**
     * Throws if the members that answered belong to another cluster than this node's files. Such a cluster does not
     * have the data that this node would give up.
     */
    private void requireSameCluster(MemberResponse answer) {
        String answered = Long.toHexString(answer.clusterId());
        for (Path place : List.of(directory, copy)) {
            String own = IdentityFile.in(place).getOrDefault(IdentityFile.CLUSTER, answered);
            if (!own.equals(answered)) {
                throw new IdentityException("they belong to cluster " + answered + ", but this node's files to " + own
                        + ", whose data those members do not have: check --data-dir and --initial-cluster");
            }
        }
    }

    /**
     * Returns the addresses of the other members, from the flags and from the files that are still readable. The flags
     * alone may be outdated, because they can date from the cluster's first start.
     */
    private List<InetSocketAddress> others() {
        Set<String> urls = new LinkedHashSet<>();
        node.others().values().forEach(address -> urls.add(node.peerUrl(address)));
        for (Path place : List.of(directory, copy)) {
            urls.addAll(KnownDisks.peerUrlsIn(place));
            IdentityFile.membersOf(IdentityFile.in(place)).values().forEach(address -> urls.add(node.peerUrl(address)));
        }
        urls.remove(node.peerUrl(node.ownAddress()));
        return urls.stream().map(ClusterMember::address).toList();
    }

    private void setAside() throws IOException {
        if (!Files.exists(copy)) {
            Files.createDirectory(copy);
            PrivateFiles.fsyncNameOf(copy);
        }
        for (String name : DATA) {
            Path file = directory.resolve(name);
            if (Files.exists(copy.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                // The original was already moved. An interrupted repair created this file, and the node has not
                // run on it.
                delete(file);
            } else if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.move(file, copy.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        PrivateFiles.fsyncNameOf(copy.resolve(IdentityFile.FILE));
        PrivateFiles.fsyncNameOf(copy);
    }

    /**
     * Completes the repair, if one is under way, by giving the copy its final name. Must be called when the directory
     * has its new identity, and before any entry or vote is stored.
     */
    static void finish(Path directory) throws IOException {
        Path latest = directory.resolve(LATEST);
        if (!Files.exists(directory.resolve(UNFINISHED))) {
            return;
        }
        for (int number = copies(directory); number > 0; number--) {
            Files.move(
                    directory.resolve(COPY + number),
                    directory.resolve(COPY + (number + 1)),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(directory.resolve(UNFINISHED), latest, StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.fsyncNameOf(latest);
    }

    private static int copies(Path directory) {
        int copies = 0;
        while (Files.exists(directory.resolve(COPY + (copies + 1)), LinkOption.NOFOLLOW_LINKS)) {
            copies++;
        }
        return copies;
    }

    /**
     * Takes step 4, and deletes all but the latest copies. Must be called only when the node has caught up in all
     * groups.
     */
    public static void deleteOldCopies(Path directory) {
        try {
            for (int number = copies(directory); number > COPIES_KEPT; number--) {
                delete(directory.resolve(COPY + number));
            }
        } catch (IOException failed) {
            LOG.warn("damaged-files-not-deleted data-dir={} cause={}", directory, Quoted.of(failed));
        }
    }

    private static void delete(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}

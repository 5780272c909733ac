package io.mandate.server.backup;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.StoppedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the data directory for a member of a new cluster, either from a backup or, for {@code --force-new-cluster},
 * from the files of a surviving member.
 */
public final class Restore {
    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    /**
     * The backup of all readable data that the surviving member had before a forced start. It is kept for the operator.
     */
    private static final String SURVIVOR = "before-force-new-cluster.snapshot";

    /**
     * The temporary name of {@link #SURVIVOR}. The file is renamed once the member's old files have been moved aside,
     * which may include a {@link #SURVIVOR} of an earlier forced start.
     */
    private static final String SALVAGED = "salvaged.snapshot";

    /** A marker file that exists from a start with {@code --force-new-cluster} until the first start without it. */
    private static final String FORCED = StoppedNode.FORCED;

    /**
     * How far the clock may be behind without the restore being refused. At its first start, the node waits until the
     * clock has caught up.
     */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

    private Restore() {}

    /** As {@link #fromBackup(BackupFile, RestorePlan, ReplicaOptions, LongConsumer, Instant)}, at the present time. */
    public static long fromBackup(
            BackupFile backup, RestorePlan restorePlan, ReplicaOptions member, LongConsumer progress)
            throws IOException {
        return fromBackup(backup, restorePlan, member, progress, Instant.now());
    }

    /**
     * Restores one member. The ids are derived from the members, the backup and the restore's options. So members that
     * were restored in different ways refuse each other, and all refuse the members of the lost cluster. Returns the id
     * of the cluster.
     *
     * @param progress is told how many bytes of the file have been read
     * @throws IdentityException if the directory is in use or has the data of a node, or if there is evidence that
     *     tokens would repeat or fall
     */
    public static long fromBackup(
            BackupFile backup, RestorePlan options, ReplicaOptions member, LongConsumer progress, Instant now)
            throws IOException {
        RestorePlan restorePlan = options.from(ClockCheck.micros(backup.taken()));
        try (StoppedNode node = StoppedNode.lock(member)) {
            node.requireNoData();
            LaterBackups later = LaterBackups.beside(backup);
            long clusterId = write(backup, restorePlan, node, progress, now, (keyspace, group) -> {
                refuse(objection(restorePlan, keyspace, now), "");
                if (restorePlan.bump() == RestorePlan.BY_CLOCK) {
                    long first = restorePlan.revisionAtEnd(
                            clockOf(restorePlan, keyspace), keyspace.revision(), ClockCheck.micros(now));
                    refuse(later.objection(group, first), "");
                }
            });
            node.finishRestore();
            return clusterId;
        }
    }

    /** Why a restore with the default options would refuse one group of a backup; empty if it would not. */
    static Optional<String> objectionByDefault(BackupFile backup, Keyspace saved, Instant now) {
        return objection(RestorePlan.SAFE.from(ClockCheck.micros(backup.taken())), saved, now);
    }

    private static RevisionClock clockOf(RestorePlan restorePlan, Keyspace saved) {
        return restorePlan.clockAtBegin(saved.revisionClock(), saved.revision());
    }

    private static Optional<String> objection(RestorePlan restorePlan, Keyspace saved, Instant now) {
        return ClockCheck.objection(
                restorePlan, clockOf(restorePlan, saved), saved.revision(), now.plus(CLOCK_TOLERANCE));
    }

    private static void refuse(Optional<String> objection, String addition) {
        if (objection.isPresent()) {
            throw new IdentityException("fencing tokens could repeat or fall: " + objection.get() + addition);
        }
    }

    private static long write(
            BackupFile backup,
            RestorePlan restorePlan,
            StoppedNode node,
            LongConsumer progress,
            Instant now,
            ObjIntConsumer<Keyspace> check)
            throws IOException {
        long clusterId = node.beginRestore(
                backup.digest() + " " + restorePlan.bump() + " " + restorePlan.markCompacted() + " "
                        + restorePlan.keepLeases() + " " + restorePlan.aboveToken(),
                now);
        AtomicLong fence = new AtomicLong();
        backup.forEachGroup(progress, null, (keyspace, group) -> {
            check.accept(keyspace, group);
            if (group == 0 && keyspace.auth().isEnabled()) {
                fence.set(keyspace.auth().version());
            }
            keyspace.apply(1, 1, Request.of(restorePlan));
            // Sets the auth fence, because a member that joins later knows no users at first, and must not serve this
            // group's data until it does.
            keyspace.apply(1, 1, Request.of(new Command.AuthFence(fence.get())));
            node.restore(group, keyspace);
        });
        return clusterId;
    }

    /** As {@link #forceNewCluster(ReplicaOptions, Instant)}, at the present time. */
    public static void forceNewCluster(ReplicaOptions survivor) throws IOException {
        forceNewCluster(survivor, Instant.now());
    }

    /**
     * Makes a node the only member of a new cluster, with all that is readable of its data. It may lack acknowledged
     * writes, so it is restored as from a backup. Its files are set aside. Can be repeated after a crash.
     *
     * @param survivor has only itself as a member
     * @throws IdentityException if nothing is readable, authentication is lost, or the clock is implausible; the data
     *     are unchanged then
     */
    public static void forceNewCluster(ReplicaOptions survivor, Instant now) throws IOException {
        Path file = survivor.dataDirectory().resolve(SURVIVOR);
        Path salvaged = survivor.dataDirectory().resolve(SALVAGED);
        Path forced = survivor.dataDirectory().resolve(FORCED);
        try (StoppedNode node = StoppedNode.lock(survivor)) {
            if (!node.isBeingRestored()) {
                // The flag is ignored if the previous start had it too. A flag that was left in a service's settings
                // would split the cluster that has grown since, or discard entries that other members can repair.
                if (Files.exists(forced)) {
                    LOG.warn("force-new-cluster-ignored cause=\"the last start had this flag too:"
                            + " remove it; to force again, start once without it\"");
                    return;
                }
                saveSurvivor(node, salvaged, now);
                node.beginSettingAside();
            }
            node.finishSettingAside(file);
            if (!Files.exists(file)) {
                if (!Files.exists(salvaged)) {
                    throw new IdentityException("the restore of data directory " + survivor.dataDirectory()
                            + " was interrupted, and it has nothing to force: repeat 'mandate snapshot restore'");
                }
                Files.move(salvaged, file, StandardCopyOption.ATOMIC_MOVE);
                PrivateFiles.fsyncNameOf(file);
            }
            RestorePlan restorePlan = RestorePlan.SAFE.from(ClockCheck.micros(now));
            long clusterId = write(BackupFile.open(file), restorePlan, node, read -> {}, now, (keyspace, group) -> {});
            PrivateFiles.write(forced, out -> {});
            node.finishRestore();
            LOG.warn("new-cluster-forced cluster={} earlier-data={}", Long.toHexString(clusterId), file);
        }
    }

    private static void saveSurvivor(StoppedNode node, Path file, Instant now) throws IOException {
        refuse(
                ClockCheck.faultOfTime(node.lastWritten(), now.plus(CLOCK_TOLERANCE)),
                ". Set the clock. If it is right, 'touch' the files in " + file.resolveSibling("log")
                        + " and in snapshots");
        StoppedNode.Salvaged salvaged = node.salvage(ClockCheck.micros(now));
        List<Keyspace> groups = salvaged.groups();
        try (Backup backup = new Backup(
                salvaged.clusterId(), groups.stream().map(Keyspace::capture).toList())) {
            PrivateFiles.write(file, backup::writeTo);
        }
        if (salvaged.objection() != null) {
            throw new IdentityException(salvaged.objection() + ". No file of the node has changed. Restore a backup; or"
                    + " restore " + file + " into another --data-dir with 'mandate snapshot restore', and keep clients"
                    + " away until you have enabled authentication again");
        }
        for (Keyspace group : groups) {
            refuse(
                    objection(RestorePlan.SAFE.from(ClockCheck.micros(now)), group, now),
                    ". The snapshot for that is " + file);
        }
    }

    /**
     * Records that the node is starting without {@code --force-new-cluster}, so that the flag takes effect again at a
     * later start. That holds even if this start is refused.
     *
     * @throws IdentityException if another node runs on the directory
     */
    public static void startsUnforced(ReplicaOptions member) throws IOException {
        Path forced = member.dataDirectory().resolve(FORCED);
        if (Files.exists(forced)) {
            StoppedNode locked = StoppedNode.lock(member);
            try (locked) {
                Files.deleteIfExists(forced);
            }
        }
    }
}

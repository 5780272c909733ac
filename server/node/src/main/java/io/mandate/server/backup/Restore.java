package io.mandate.server.backup;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Recovery;
import io.mandate.keyspace.api.Request;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.StoppedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the data directory of a member of a new cluster, from a backup or from what the last survivor of a cluster has.
 */
public final class Restore {
    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    /** All that the survivor had; it stays for the operator. */
    private static final String SURVIVOR = "before-force-new-cluster.snapshot";

    /** Exists from a forced start until the first start without the flag. */
    private static final String FORCED = StoppedNode.FORCED;

    private Restore() {}

    /**
     * Restores one member. The ids follow from the members, the file and the recovery: members that were restored in
     * different ways refuse each other, and so do those of the lost cluster. Returns the id of the cluster.
     *
     * @param progress is told how many bytes of the file have been read
     * @throws IdentityException if the directory is in use, or has the data of a node
     */
    public static long fromBackup(BackupFile backup, Recovery recovery, ReplicaOptions member, LongConsumer progress)
            throws IOException {
        try (StoppedNode node = StoppedNode.lock(member)) {
            node.requireNoData();
            long clusterId = write(backup, recovery, node, progress);
            node.finishRestore();
            return clusterId;
        }
    }

    private static long write(BackupFile backup, Recovery recovery, StoppedNode node, LongConsumer progress)
            throws IOException {
        long clusterId = node.beginRestore(
                backup.digest() + " " + recovery.bump() + " " + recovery.markCompacted() + " " + recovery.keepLeases());
        AtomicLong fence = new AtomicLong();
        backup.forEachGroup(progress, (keyspace, group) -> {
            if (group == 0 && keyspace.auth().isEnabled()) {
                fence.set(keyspace.auth().version());
            }
            keyspace.apply(1, 1, Request.of(recovery));
            // A member that joins later knows no users at first.
            keyspace.apply(1, 1, Request.of(new Command.AuthFence(fence.get())));
            node.restore(group, keyspace);
        });
        return clusterId;
    }

    /**
     * Makes a node the only member of a new cluster, with all that is in its log. It may lack acknowledged writes, so
     * it recovers as from a backup. Can be repeated after a crash. A flag that was left in a service's settings does
     * nothing the second time: it would split the cluster that has grown since.
     *
     * @param survivor has only itself as a member
     */
    public static void forceNewCluster(ReplicaOptions survivor) throws IOException {
        Path file = survivor.dataDirectory().resolve(SURVIVOR);
        Path forced = survivor.dataDirectory().resolve(FORCED);
        try (StoppedNode node = StoppedNode.lock(survivor)) {
            if (!node.isBeingRestored()) {
                if (Files.exists(forced)) {
                    LOG.warn("force-new-cluster-ignored cause=\"the last start had this flag too:"
                            + " remove it; to force again, start once without it\"");
                    return;
                }
                try (Backup backup = new Backup(
                        node.clusterId(),
                        node.replay().stream().map(Keyspace::capture).toList())) {
                    PrivateFiles.write(file, backup::writeTo);
                }
            }
            long clusterId = write(BackupFile.open(file), Recovery.SAFE, node, read -> {});
            PrivateFiles.write(forced, out -> {});
            node.finishRestore();
            LOG.warn("new-cluster-forced cluster={} earlier-data={}", Long.toHexString(clusterId), file);
        }
    }

    /** The node has started without {@code --force-new-cluster}, so the flag takes effect the next time. */
    public static void startedUnforced(Path dataDirectory) throws IOException {
        Files.deleteIfExists(dataDirectory.resolve(FORCED));
    }
}

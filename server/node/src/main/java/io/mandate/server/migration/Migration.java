package io.mandate.server.migration;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DirectoryLock;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.log.FailedLogException;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.StoppedNode;
import io.mandate.server.raft.identity.DirectoryFormat;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a data directory of format 3 in place, as it may be a mount point. The format in the file {@code identity}
 * says how far the migration is, and that file is replaced atomically:
 *
 * <ol>
 *   <li>Format 3. The new files are written to a subdirectory, fsynced and read back. No old file changes, so 5c16062
 *       can still start. What an earlier attempt has left is deleted first, as it may be out of date.
 *   <li>{@link #UNFINISHED}, on which no node starts. The old files are deleted, and the new ones take their places.
 *       Each of these steps can be repeated.
 *   <li>The present format. No old file is left on which 5c16062 could start, and hand out the same tokens again.
 * </ol>
 *
 * The file {@code lock} is the same in both formats, and {@code members} only gets its label.
 */
public final class Migration {
    private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

    private static final String FORMAT = "format";
    private static final String OLD = "3";

    /**
     * The format of a directory whose migration is unfinished. It is worded as an instruction, because a release that
     * refuses a format prints it.
     */
    private static final String UNFINISHED = "'half migrated: start the newest release again'";

    /**
     * The property of the identity file in which an unfinished migration by release 1230f2af has stored the format of
     * the new files.
     */
    private static final String NEXT_FORMAT = "next-format";

    private static final String STAGE = "migration.unfinished";
    private static final String IDENTITY = "identity";
    private static final String LOG_DIRECTORY = "log";
    private static final String SNAPSHOTS = "snapshots";

    private static final String REPLACE_MEMBER = "In a cluster, migrate the other members first; then move this"
            + " directory away and start the node with --initial-cluster-state existing";

    /** One step of the migration. Its effect must be durable before the next step begins. */
    interface Step {
        void run() throws IOException;
    }

    private final List<ReplicaOptions> candidates;
    private final Path directory;
    private final Path stage;

    Migration(List<ReplicaOptions> candidates) {
        this.candidates = candidates;
        this.directory = candidates.get(0).dataDirectory();
        this.stage = directory.resolve(STAGE);
    }

    /**
     * Migrates a node's data directory if it has format 3, or finishes a migration that was interrupted. Leaves any
     * other directory alone.
     *
     * @param candidates the identities that the node may have had, all with the same directory. Format 3 stores the ids
     *     of cluster and member, but not the addresses from which they were derived
     * @throws IdentityException if the directory is in use, is another node's, or cannot be migrated
     * @throws IOException if the disk fails; the next start tries again
     */
    public static void runIfNeeded(List<ReplicaOptions> candidates) throws IOException {
        Migration migration = new Migration(candidates);
        if (migration.isNeeded()) {
            migration.run();
        }
    }

    private boolean isNeeded() {
        try {
            return !steps().isEmpty();
        } catch (DamagedFileException unknownFormat) {
            return false; // the node finds the same damage when it opens the directory, and deals with it
        }
    }

    private void run() throws IOException {
        try {
            DirectoryLock lock = Identity.lock(directory);
            try (lock) {
                LOG.info("migrating data-dir={} from-format={}", directory, OLD);
                runSteps();
                LOG.info("migrated data-dir={}", directory);
            }
        } catch (DamageException damage) {
            throw damaged(String.valueOf(damage.getMessage()));
        } catch (DamagedFileException damage) {
            throw damaged(damage.problem());
        } catch (IOException failed) {
            throw interrupted(failed);
        } catch (UncheckedIOException | FailedLogException failed) {
            throw interrupted(failed.getCause() == null ? failed : failed.getCause());
        }
    }

    private void runSteps() throws IOException {
        try {
            for (Step step : steps()) {
                step.run();
            }
        } finally {
            if (OLD.equals(identity().get(FORMAT))) {
                delete(stage); // it may be what has filled the disk
            }
        }
    }

    private Map<String, String> identity() {
        return DurableProperties.read(directory.resolve(IDENTITY));
    }

    private String cannot(String reason) {
        return "cannot migrate data directory " + directory + ": " + reason;
    }

    private IdentityException refusal(String reason) {
        return new IdentityException(cannot(reason));
    }

    private IdentityException damaged(String problem) {
        return refusal(problem + ". " + REPLACE_MEMBER
                + ". A node without other members needs a backup and 'mandate snapshot restore'");
    }

    private IOException interrupted(Throwable cause) {
        return new IOException(
                cannot(DiskFault.reason(cause)) + ". Nothing is lost: make the directory writable, with space for a"
                        + " second copy of its data, and start the node again",
                cause);
    }

    /** The steps that remain. */
    List<Step> steps() {
        Map<String, String> identity = identity();
        List<Step> steps = new ArrayList<>();
        if (OLD.equals(identity.get(FORMAT))) {
            ReplicaOptions staged = staged(owner(identity));
            steps.add(() -> delete(stage));
            steps.add(() -> convert(staged));
            steps.add(() -> readBack(staged));
            steps.add(() -> commit(identity));
        } else if (!UNFINISHED.equals(identity.get(FORMAT))) {
            return steps;
        }
        steps.add(this::deleteOldGroups);
        for (String name : List.of(LOG_DIRECTORY, SNAPSHOTS)) {
            steps.add(() -> makeRoomFor(name));
            steps.add(() -> moveIn(name));
        }
        steps.add(() -> delete(stage));
        steps.add(this::finish);
        return steps;
    }

    private ReplicaOptions owner(Map<String, String> identity) {
        ReplicaOptions owner = candidates.stream()
                .filter(node -> Long.toHexString(node.clusterId()).equals(identity.get("cluster"))
                        && Long.toHexString(node.memberId()).equals(identity.get("member")))
                .findFirst()
                .orElseThrow(() -> refusal("it belongs to member " + identity.get("member") + " of cluster "
                        + identity.get("cluster") + ", and the settings name another. Start the node once with the"
                        + " --name, peer URLs, --initial-cluster and --initial-cluster-token that it had before"));
        String groups = identity.get("groups");
        if (!Integer.toString(owner.settings().groups()).equals(groups)) {
            throw refusal("it has " + groups + " groups. Start the node with --groups " + groups);
        }
        if (Boolean.parseBoolean(identity.get("replacing"))) {
            throw refusal("the node had lost its disk and had not caught up, so it must not vote. " + REPLACE_MEMBER);
        }
        return owner;
    }

    /**
     * The node's options for writing the new files into the subdirectory. They make it an initial member of the
     * cluster, even if its flags say that it joins an existing one.
     */
    private ReplicaOptions staged(ReplicaOptions node) {
        return new ReplicaOptions(
                node.node(),
                node.clusterId(),
                node.memberId(),
                node.peers(),
                node.listenAddress(),
                stage,
                false,
                node.settings(),
                node.peerScheme(),
                null);
    }

    private void convert(ReplicaOptions staged) throws IOException {
        int groups = staged.settings().groups();
        try (Identity identity = Identity.open(staged);
                OldLog oldLog = OldLog.open(directory.resolve(LOG_DIRECTORY), groups);
                SegmentLog log =
                        SegmentLog.open(stage.resolve(LOG_DIRECTORY), SegmentLogOptions.forGroups(groups, true))) {
            for (int group = 0; group < groups; group++) {
                new GroupConversion(directory, oldLog, group, staged).writeTo(log);
            }
            PrivateFiles.fsyncNameOf(stage.resolve(SNAPSHOTS).resolve("0"));
            identity.initialize();
            PrivateFiles.fsyncNameOf(stage);
        }
    }

    /**
     * Verifies the new files, by loading every snapshot and executing every request. The old files are deleted only
     * after that.
     */
    private void readBack(ReplicaOptions staged) throws IOException {
        DurableProperties.read(directory.resolve("members"));
        try (StoppedNode node = StoppedNode.lock(staged)) {
            node.readBack();
        } catch (UnreadableBatchException unreadable) {
            throw new DamageException(directory.resolve(LOG_DIRECTORY), "it has " + unreadable.getMessage());
        }
    }

    /**
     * Replaces the identity file with one in the format {@link #UNFINISHED}, after which 5c16062 cannot start. The
     * directory keeps its unique id (incarnation), because the other members know that id, and would refuse another.
     */
    private void commit(Map<String, String> old) {
        Map<String, String> identity = DurableProperties.read(stage.resolve(IDENTITY));
        identity.put("incarnation", old.get("incarnation"));
        identity.put(FORMAT, UNFINISHED);
        DurableProperties.write(directory.resolve(IDENTITY), identity);
    }

    private void deleteOldGroups() throws IOException {
        Path groups = directory.resolve("groups");
        if (Files.exists(groups) && !Files.exists(stage.resolve(LOG_DIRECTORY))) {
            throw new DamageException(stage, "the migrated files were removed from it");
        }
        delete(groups);
    }

    private void makeRoomFor(String name) throws IOException {
        if (Files.exists(stage.resolve(name))) {
            delete(directory.resolve(name));
        }
    }

    private void moveIn(String name) throws IOException {
        if (Files.exists(stage.resolve(name))) {
            Files.move(stage.resolve(name), directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        PrivateFiles.fsyncNameOf(directory.resolve(name));
    }

    private void finish() {
        Map<String, String> identity = identity();
        identity.remove(NEXT_FORMAT);
        DirectoryFormat.commit(directory, identity);
    }

    private static void delete(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        PrivateFiles.fsyncNameOf(root);
    }
}

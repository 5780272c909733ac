package io.mandate.cli.backup;

import static java.util.Objects.requireNonNull;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.logging.Logging;
import io.mandate.cli.node.MemberFlags;
import io.mandate.cli.node.RestoreTarget;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Progress;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.BackupSurvey;
import io.mandate.server.backup.Restore;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.DiskFault;
import io.mandate.server.log.FailedLogException;
import io.mandate.server.memory.DataSize;
import io.mandate.server.raft.IdentityException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate snapshot restore}. */
@Command(
        name = "restore",
        description = {
            "Make the data directory of one member of a new cluster, which may have any size. Run this for each "
                    + "member, with the same file and options. Stop all members of the old cluster first.",
            "",
            "What the options leave open comes from the node's variables and configuration file, as for 'mandate "
                    + "server'. With --name, --data-dir and --initial-cluster, no variable is needed or read.",
            "",
            "By default all leases end, and revisions go on above every one that the old cluster can have "
                    + "reached, so no guard sees a smaller fencing token than before. That needs a right clock, and "
                    + "--above-token if revisions have leapt since the snapshot."
        },
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    /**
     * Warns that fencing tokens may have jumped ahead after the snapshot was saved. The file cannot show that, so only
     * the operator can know.
     */
    private static final String LEAP_NOTICE = "mandate: new fencing tokens follow from this snapshot and the clock."
            + " If tokens have leapt since it was saved (to 16 digits by an earlier restore, or by"
            + " --bump-revision, --above-token or 'mandate copy'), restore again with --above-token N, the largest"
            + " that a guard has seen";

    /**
     * Warns that leases are dropped. A user who moves from etcd expects all keys to arrive, and etcdutl keeps leases.
     */
    private static final String LEASES_NOTICE = "mandate: etcd's leases will end at the first start, and their keys"
            + " with them. To keep them, restore again into an empty directory with --keep-leases";

    /**
     * Warns that the member list is shorter than that of etcd's cluster. If a cluster has grown, the configuration of
     * an initial member still has the list from its first start.
     */
    private static final String MEMBERS_NOTICE = "mandate: etcd's cluster had %d members, and --initial-cluster names"
            + " %d. Members that are restored with different lists form separate stores. Unless the cluster is to"
            + " shrink, restore again into an empty directory with the list of all members";

    private static final String UNCHECKED_NOTICE = "mandate: this copy of etcd's database has no checksum, and lacks"
            + " the writes that were only in etcd's WAL";

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Parameters(index = "0", paramLabel = "FILE", description = "The snapshot, of Mandate or of etcd.")
    private Path file;

    @Parameters(
            index = "1..*",
            paramLabel = "NODE-FLAG",
            description = "After --, the flags with which 'mandate server' is started.")
    private List<String> nodeFlags = new ArrayList<>();

    @SuppressWarnings("unused") // RestoreTarget reads the options that were given.
    @Mixin
    private MemberFlags member;

    @SuppressWarnings("unused") // As above.
    @Option(names = "--config-file", paramLabel = "FILE", description = "The node's YAML file ($$MANDATE_CONFIG_FILE).")
    private @Nullable Path configFile;

    @Option(
            names = "--skip-hash-check",
            description = "Also take a copy of etcd's member/snap/db, which has no checksum. A wrong checksum is "
                    + "still refused.")
    private boolean skipHashCheck;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = "Raise the revision by exactly so much (by default it follows from the time). Fencing "
                    + "tokens are only safe if that is more than the revision has grown since the snapshot.")
    private @Nullable Long bump;

    @Option(
            names = "--above-token",
            paramLabel = "N",
            description = "The largest fencing token that any guard has seen; all new ones are larger, whatever the "
                    + "clock shows. Needed if the snapshot is from before tokens got 16 digits, which an earlier "
                    + "restore can have given them.")
    private @Nullable Long aboveToken;

    @Option(
            names = "--mark-compacted",
            description = "Compact the history, so that caches which watch, as Kubernetes', read again.")
    private boolean markCompacted;

    @Option(
            names = "--keep-leases",
            description = "Keep leases and their keys. Candidates then keep their old fencing tokens, which guards "
                    + "may refuse.")
    private boolean keepLeases;

    @Override
    public Integer call() {
        Logging.silence();
        RestorePlan restorePlan = restorePlan();
        RestoreTarget target = RestoreTarget.of(spec.commandLine().getParseResult(), nodeFlags, System.getenv());
        target.notices().forEach(notice -> spec.commandLine().getErr().println("mandate: " + notice));
        InitialCluster cluster = target.cluster();
        try (Progress progress = new Progress(spec.commandLine().getErr())) {
            long size = Files.size(file);
            BackupFile backup = open(read -> progress.bytes("checking", read, size));
            int formerMembers = backup.membersOfEtcd();
            DataSize data = BackupSurvey.of(backup, Long.MAX_VALUE, read -> progress.bytes("measuring", read, size))
                    .size();
            long clusterId;
            try {
                clusterId = Restore.fromBackup(
                        backup,
                        restorePlan,
                        cluster.stopped(target.dataDirectory(), backup.groups()),
                        read -> progress.bytes("restoring", read, size));
            } catch (OutOfMemoryError full) {
                throw HeapAdvice.tooSmall(data);
            }
            progress.clear();
            if (bump == null && aboveToken == null) {
                spec.commandLine().getErr().println(LEAP_NOTICE);
            }
            if (!keepLeases && backup.isOfEtcd()) {
                spec.commandLine().getErr().println(LEASES_NOTICE);
            }
            if (formerMembers > cluster.peerUrls().size()) {
                spec.commandLine()
                        .getErr()
                        .println(MEMBERS_NOTICE.formatted(
                                formerMembers, cluster.peerUrls().size()));
            }
            spec.commandLine().getErr().println(HeapAdvice.forNodes(data));
            spec.commandLine().getErr().flush();
            print(backup, Long.toHexString(clusterId), target, data);
            return ExitCode.OK;
        } catch (IOException failed) {
            throw new NodeException("cannot restore: " + DiskFault.reason(failed));
        } catch (UncheckedIOException failed) {
            throw new NodeException(failed.getMessage() + ": " + DiskFault.reason(requireNonNull(failed.getCause())));
        } catch (IdentityException | FailedLogException refused) {
            throw new NodeException(String.valueOf(refused.getMessage()));
        }
    }

    private BackupFile open(LongConsumer progress) throws IOException {
        Optional<BackupFile> unchecked = skipHashCheck ? BackupFile.openUnchecked(file, progress) : Optional.empty();
        unchecked.ifPresent(copy -> spec.commandLine().getErr().println(UNCHECKED_NOTICE));
        return unchecked.isPresent() ? unchecked.get() : BackupFile.open(file, progress);
    }

    private RestorePlan restorePlan() {
        if (bump != null && aboveToken != null) {
            throw new SettingException("--bump-revision and --above-token both set the revision: give only one");
        }
        RestorePlan restorePlan = new RestorePlan(
                bump == null ? RestorePlan.BY_CLOCK : Bounds.within("--bump-revision", bump, 0, RestorePlan.BUMP_MAX),
                markCompacted,
                keepLeases);
        return aboveToken == null
                ? restorePlan
                : restorePlan.above(Bounds.within("--above-token", aboveToken, 1, RevisionClock.ABOVE_MAX));
    }

    private void print(BackupFile backup, String clusterId, RestoreTarget target, DataSize data) {
        InitialCluster cluster = target.cluster();
        String members = new TreeMap<>(cluster.peerUrls())
                .entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
        output.print(
                new Fields()
                        .with("taken", backup.takenText())
                        .with("cluster", clusterId)
                        .with("name", cluster.name())
                        .with("dataDir", target.dataDirectory().toString())
                        .with("initialCluster", members)
                        .with("initialClusterToken", cluster.token())
                        .with("groups", backup.groups())
                        .with("heapMegabytes", data.heapMegabytes()),
                "restored the data (taken: " + backup.takenText() + ") for cluster " + clusterId
                        + "; every member must print this id. Start it with your other settings and:",
                "mandate server --name " + cluster.name() + " --data-dir " + target.dataDirectory()
                        + " --listen-peer-urls " + cluster.peerUrls().get(cluster.name()) + " --initial-cluster "
                        + members
                        + " --initial-cluster-token " + cluster.token() + " --groups " + backup.groups());
    }
}

package io.mandate.cli.backup;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.BackupSurvey;
import io.mandate.server.files.DiskFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate snapshot}. */
@Command(
        name = "snapshot",
        description = "Save a whole store as a file, examine the file, and make a new cluster of it.",
        mixinStandardHelpOptions = true,
        subcommands = {SaveCommand.class, RestoreCommand.class},
        synopsisSubcommandLabel = "COMMAND")
public final class SnapshotCommand {
    @Spec
    private CommandSpec spec;

    @Command(
            name = "status",
            description = "Check a snapshot of Mandate or of etcd, print what each group contains, and which heap "
                    + "a node needs for it.",
            mixinStandardHelpOptions = true)
    int status(@Parameters(paramLabel = "FILE", description = "The snapshot.") Path file, @Mixin Output output) {
        List<Fields> groups = new ArrayList<>();
        try {
            BackupFile backup = BackupFile.open(file);
            BackupSurvey survey = BackupSurvey.of(backup, Long.MAX_VALUE, read -> {});
            try {
                backup.forEachGroup((keyspace, group) -> groups.add(describe(backup, group, keyspace)
                        .with("sizeBytes", survey.bytesOf(group))
                        .with("heapMegabytes", survey.size().heapMegabytes())));
            } catch (OutOfMemoryError full) {
                throw HeapAdvice.tooSmall(survey.size());
            }
            output.print(groups);
            if (output.isTable()) {
                spec.commandLine().getErr().println(HeapAdvice.forNodes(survey.size()));
                spec.commandLine().getErr().flush();
            }
            return ExitCode.OK;
        } catch (IOException failed) {
            throw new NodeException("cannot read the snapshot: " + DiskFault.reason(failed));
        }
    }

    /**
     * Returns the output row of one group. Its hash is what {@code etcdctl endpoint hashkv} prints at that revision.
     */
    private static Fields describe(BackupFile backup, int group, Keyspace keyspace) {
        return new Fields()
                .with("taken", backup.takenText())
                .with("cluster", backup.clusterText())
                .with("group", group)
                .withExact("revision", keyspace.revision())
                .with("hash", Integer.toUnsignedLong(((HashKv.Hashed) keyspace.hashKv(0)).hash()))
                .with("keys", ((Outcome.Ranged) keyspace.range(TxnOperation.Range.latest(KeyRange.ALL))).count())
                .with("leases", keyspace.leases().size())
                .with("users", keyspace.auth().users().size());
    }
}

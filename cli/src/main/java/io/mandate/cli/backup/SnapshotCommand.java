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
import io.mandate.server.files.DiskFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code mandate snapshot}. */
@Command(
        name = "snapshot",
        description = "Save a whole store as a file, examine the file, and make a new cluster of it.",
        mixinStandardHelpOptions = true,
        subcommands = {SaveCommand.class, RestoreCommand.class},
        synopsisSubcommandLabel = "COMMAND")
public final class SnapshotCommand {

    @Command(
            name = "status",
            description = "Check a snapshot of Mandate or of etcd, and print what each of its groups contains.",
            mixinStandardHelpOptions = true)
    int status(@Parameters(paramLabel = "FILE", description = "The snapshot.") Path file, @Mixin Output output) {
        List<Fields> groups = new ArrayList<>();
        try {
            BackupFile backup = BackupFile.open(file);
            backup.forEachGroup((keyspace, group) -> groups.add(describe(backup, group, keyspace)));
        } catch (IOException failed) {
            throw new NodeException("cannot read the snapshot: " + DiskFault.reason(failed));
        }
        output.print(groups);
        return ExitCode.OK;
    }

    /** The hash is that of {@code etcdctl endpoint hashkv} at the revision. */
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

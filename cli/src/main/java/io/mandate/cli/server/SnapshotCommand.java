package io.mandate.cli.server;

import com.google.gson.JsonObject;
import io.mandate.cli.client.Printer;
import io.mandate.cli.client.SaveCommand;
import io.mandate.cli.command.ExitCode;
import io.mandate.cli.command.NodeException;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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
            description = "Check a snapshot, and print what each of its groups contains.",
            mixinStandardHelpOptions = true)
    int status(
            @Parameters(paramLabel = "FILE", description = "The snapshot.") Path file,
            @Option(names = "--json", description = "Print JSON, one object per group.") boolean json) {
        List<JsonObject> groups = new ArrayList<>();
        try {
            BackupFile backup = BackupFile.open(file);
            backup.forEachGroup((keyspace, group) -> groups.add(describe(backup, group, keyspace)));
        } catch (IOException failed) {
            throw new NodeException("cannot read the snapshot: " + DiskFault.reason(failed));
        }
        Printer.objects(spec.commandLine().getOut(), json, groups);
        return ExitCode.OK;
    }

    /** The hash is that of {@code etcdctl endpoint hashkv} at the revision. */
    private static JsonObject describe(BackupFile backup, int group, Keyspace keyspace) {
        JsonObject object = new JsonObject();
        object.addProperty("taken", backup.taken().toString());
        object.addProperty("cluster", Long.toHexString(backup.clusterId()));
        object.addProperty("group", group);
        object.addProperty("revision", keyspace.revision());
        object.addProperty("hash", Integer.toUnsignedLong(((HashKv.Hashed) keyspace.hashKv(0)).hash()));
        object.addProperty("keys", ((Outcome.Ranged) keyspace.range(TxnOperation.Range.latest(KeyRange.ALL))).count());
        object.addProperty("leases", keyspace.leases().size());
        object.addProperty("users", keyspace.auth().users().size());
        return object;
    }
}

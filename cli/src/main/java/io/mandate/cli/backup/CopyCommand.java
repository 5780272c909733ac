package io.mandate.cli.backup;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.client.Keys;
import io.mandate.cli.client.Remedies;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.connect.EndpointOptions;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Progress;
import io.mandate.store.etcd.EtcdOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mandate copy}. */
@Command(
        name = "copy",
        description = {
            "Copy the keys of a running store into another one, and then each change: from etcd to Mandate, or "
                    + "back. Prints a line whenever the copy is in sync. To move: stop the writers, wait for that "
                    + "line, and start them on the other store.",
            "",
            "An address can have certificates and a user, as in "
                    + "https://a:2379,b:2379?cacert=FILE&cert=FILE&key=FILE&user=NAME&password-file=FILE.",
            "Revisions, history and users are not copied. A Mandate's revision is raised above the source's, so "
                    + "fencing tokens go on growing there."
        },
        mixinStandardHelpOptions = true)
public final class CopyCommand implements Callable<Integer> {
    private static final Duration TIMEOUT_MAX = Duration.ofHours(24);

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Option(names = "--from", paramLabel = "ADDRESS", required = true, description = "The store to read.")
    private String from;

    @Option(names = "--to", paramLabel = "ADDRESS", required = true, description = "The store to write.")
    private String to;

    @Option(names = "--from-group", paramLabel = "N", description = "Of a store with several (0).")
    private int fromGroup;

    @Option(names = "--to-group", paramLabel = "N", description = "Of a store with several (0).")
    private int toGroup;

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only the keys that start so.")
    private String prefix = "";

    @Option(names = "--overwrite", description = "Replace those keys at the destination; else it must have none.")
    private boolean overwrite;

    @Option(
            names = "--leases",
            description = "Copy keys on leases too, with their leases. Not for elections: their queues would "
                    + "change their order.")
    private boolean leases;

    @Option(names = "--until-level", description = "End when the copy is in sync for the first time.")
    private boolean untilLevel;

    @Mixin
    private CopyLogins logins;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "30s",
            description = "Timeout of one request (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Override
    public Integer call() throws InterruptedException {
        Keys.WireRange keys = Keys.range(prefix, true);
        try (StoreClient fromClient = connect("--from", from, fromGroup);
                StoreClient toClient = connect("--to", to, toGroup)) {
            CopiedStore source = new CopiedStore("--from", fromClient, keys);
            CopiedStore destination = new CopiedStore("--to", toClient, keys);
            requireIntended(source, destination);
            CopyWriter writer = new CopyWriter(destination, new CopiedLeases(source, destination, leases));
            new KeyspaceCopy(source, writer, leases, this::notice)
                    .run(new Progress(spec.commandLine().getErr()), revision -> inSync(revision, writer));
            return ExitCode.OK;
        }
    }

    private void requireIntended(CopiedStore source, CopiedStore destination) {
        long offered = source.count();
        long present = destination.count();
        if (source.clusterId() == destination.clusterId() && fromGroup == toGroup) {
            throw new SettingException("--from and --to have the same cluster id: if they are two stores,"
                    + " create one of them with another --initial-cluster-token");
        }
        if (present > 0 && offered == 0) {
            throw new SettingException("--from has no keys to copy, and --to has " + present + ": are they swapped?");
        }
        if (present > 0 && !overwrite) {
            throw new SettingException("--to has " + present + " such keys already: --overwrite deletes them");
        }
    }

    private StoreClient connect(String option, String address, int group) {
        Bounds.within(option + "-group", group, 0, EtcdOptions.GROUP_MAX);
        Bounds.positive("--timeout", timeout, TIMEOUT_MAX);
        EtcdOptions store = EndpointOptions.parse(option, List.of(address)).withGroup(group);
        return new StoreClient(logins.addTo(store, option), timeout, Remedies.ofAddress(option));
    }

    private boolean inSync(long revision, CopyWriter writer) {
        output.print(
                writer.addCounts(new Fields().withExact("revision", revision)),
                "level with revision " + revision + " of the source: " + writer.summary());
        return !untilLevel;
    }

    private void notice(String text) {
        spec.commandLine().getErr().println("mandate: " + text);
        spec.commandLine().getErr().flush();
    }
}

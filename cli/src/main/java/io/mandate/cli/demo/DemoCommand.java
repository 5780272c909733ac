package io.mandate.cli.demo;

import io.mandate.cli.connect.StoreAddress;
import io.mandate.cli.connect.TimeoutRetries;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.logging.Logging;
import io.mandate.cli.output.Terminal;
import io.mandate.demo.Demo;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mandate demo}: a leader is stopped in the middle of a write, with and without a guard. */
@Command(
        name = "demo",
        description = {
            "Show what happens to a leader that is stopped in the middle of a write, with and without a guard.",
            "",
            "Starts three nodes and three candidates on this machine. Kills the leader of the store. Stops the "
                    + "leading candidate in the middle of a write, lets another one take over, wakes the first, and "
                    + "has its write refused. Then it does the same without a guard, to show the damage. Takes less "
                    + "than a minute. The exit code is 0 only if every step held.",
            "",
            "With --partitions: five members share the 60 partitions of a workload. Two more join, one is killed, one "
                    + "is stopped and woken, one is drained. Each partition counts in a guarded file: no entry is "
                    + "lost, and none is written by an earlier owner.",
            "",
            "With --store the candidates use a store that is there already, such as your database, and nothing is done "
                    + "to it. They leave some records there. On PostgreSQL a leader is also stopped inside a guarded "
                    + "transaction, in a schema that the demo creates and drops.",
            "",
            "A busy machine takes longer, and the demo prints what it is waiting for. If a leader cannot renew its "
                    + "term in time, the scene starts again with a longer TTL. The demo gives up after ten "
                    + "minutes."
        },
        mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--partitions", description = "Show a partitioned workload instead.")
    private boolean partitions;

    @Option(names = "--tls", description = "Nodes and candidates use mutual TLS, with certificates made for the demo.")
    private boolean tls;

    @Option(
            names = "--store",
            paramLabel = "ADDRESS",
            description = "A store that is there already, such as etcd://localhost:2379.")
    private @Nullable String store;

    @Override
    public Integer call() throws Exception {
        if (tls && store != null) {
            throw new SettingException("--tls is for the demo's own nodes: for a --store, set TLS in its address");
        }
        Logging.silence();
        try {
            Duration ttlMin = store == null ? Duration.ZERO : ttlMin(store);
            boolean held = new Demo(partitions, tls, store, ttlMin)
                    .show(spec.commandLine().getOut(), Terminal.OUTPUT.isPresent());
            return held ? ExitCode.OK : ExitCode.NO;
        } catch (InterruptedException asked) {
            // A signal ended the demo, and determines the exit code.
            return ExitCode.FAILED;
        }
    }

    /** Waits until the store answers a request, and returns the shortest TTL that the store supports. */
    private Duration ttlMin(String address) throws InterruptedException {
        try (LeaseStore opened = StoreAddress.open(address, Demo.TIMEOUT)) {
            new TimeoutRetries(Demo.TIMEOUT, spec.commandLine().getErr()).answer(() -> opened.read("mandate-demo"));
            return Duration.ofMillis(opened.guarantees().ttlMillisMin());
        } catch (IllegalArgumentException refused) {
            throw new SettingException("--store: " + refused.getMessage());
        }
    }
}

package io.mandate.cli.node;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.NodeOptions;
import io.mandate.server.raft.RaftSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mandate dev}: runs one durable node on a developer's machine. */
@Command(
        name = "dev",
        description = {
            "Run one durable node on this machine; needs no flags.",
            "Its data are in the user's home directory, and it listens on loopback only."
        },
        mixinStandardHelpOptions = true)
public final class DevCommand implements Callable<Integer> {
    private static final String NAME = "dev";
    private static final String TOKEN = "mandate-dev";

    /**
     * The initial cluster, with a fixed peer URL. The node's identity is derived from that URL, so a data directory can
     * be used with any {@code --peer-port}. The URL need not match the actual port, because no other node connects.
     */
    private static final Map<String, URI> CLUSTER = Map.of(NAME, URI.create("http://127.0.0.1:2380"));

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = "${sys:user.home}/.mandate/dev",
            description = "The directory of the node's data (~/.mandate/dev).")
    private Path dataDirectory;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "2379",
            description = "The port for clients (${DEFAULT-VALUE}).")
    private long port;

    @Option(
            names = "--peer-port",
            paramLabel = "PORT",
            defaultValue = "2380",
            description = "The port for other nodes, which is opened although there are none (${DEFAULT-VALUE}).")
    private long peerPort;

    @Option(
            names = "--groups",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of Raft groups; fixed when the data directory is first used (${DEFAULT-VALUE}).")
    private long groups;

    @Mixin
    private final LogLevel logLevel = new LogLevel("warn");

    @Override
    public Integer call() {
        logLevel.apply();
        try {
            return NodeRun.untilStopped(options());
        } catch (NodeException refused) {
            throw new NodeException(withCommandFor(String.valueOf(refused.getMessage())));
        }
    }

    /**
     * Appends the equivalent {@code mandate server} command line to a node's error message, if the message recommends a
     * flag that {@code mandate dev} lacks.
     */
    String withCommandFor(String advice) {
        return advice.matches("(?s).*[ (]--(?!data-dir|groups)[a-z].*")
                ? advice + ". Those are flags of the same node as 'mandate server --name " + NAME + " --data-dir "
                        + dataDirectory + " --groups " + groups + " --listen-peer-urls " + CLUSTER.get(NAME)
                        + " --initial-cluster-token " + TOKEN + "'"
                : advice;
    }

    NodeOptions options() {
        try {
            return NodeOptions.builder(NAME, dataDirectory)
                    .listenClientUrls(List.of(loopback("--port", port)))
                    .listenPeerUrl(loopback("--peer-port", peerPort))
                    .initialCluster(CLUSTER)
                    .raft(RaftSettings.ofGroups((int) Bounds.within("--groups", groups, 1, RaftSettings.GROUPS_MAX)))
                    .clusterToken(TOKEN)
                    .build();
        } catch (IllegalArgumentException wrong) {
            throw new SettingException(String.valueOf(wrong.getMessage()));
        }
    }

    private static URI loopback(String option, long port) {
        return URI.create("http://127.0.0.1:" + Bounds.within(option, port, 1, 65_535));
    }
}

package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mandate status} of two nodes, after an operator's mistake or a disaster. */
@Tag("integration")
class StatusTest {
    @TempDir
    Path directory;

    /** For the peers of nodes 0 and 1, then for their clients. */
    private List<URI> urls = List.of();

    @BeforeEach
    void choosePorts() throws Exception {
        urls = FreePorts.find(4).stream()
                .map(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
    }

    private Node start(int number, String name, Map<String, URI> cluster) throws Exception {
        return Node.start(NodeOptions.builder(name, directory.resolve("node-" + number))
                .listenPeerUrl(urls.get(number))
                .listenClientUrls(List.of(urls.get(2 + number)))
                .initialCluster(cluster)
                .build());
    }

    private Outcome statusOf(Node one, Node other) throws Exception {
        one.ready().get(60, TimeUnit.SECONDS);
        other.ready().get(60, TimeUnit.SECONDS);
        return Outcome.of("status", "--timeout", "30s", "--endpoints", urls.get(2) + "," + urls.get(3));
    }

    @Test
    void twoStoresWithTheSameIdsDisagreeOnTheMembers() throws Exception {
        Map<String, URI> alone = Map.of("only", urls.get(0));
        try (Node one = start(0, "only", alone);
                Node other = start(1, "only", alone)) {
            Outcome status = statusOf(one, other);
            assertThat(status.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(status.out()).hasSize(3);
            assertThat(status.err()).contains("disagree on the members", "--initial-cluster");
        }
    }

    @Test
    void aRestartedSurvivorIsNotShownAsEmpty() throws Exception {
        Map<String, URI> both = Map.of("a", urls.get(0), "b", urls.get(1));
        try (Node one = start(0, "a", both);
                Node other = start(1, "b", both)) {
            assertThat(statusOf(one, other).exitCode()).isEqualTo(ExitCode.OK);
        }
        try (Node survivor = start(0, "a", both)) {
            Outcome status = Outcome.of(
                    "status", "--timeout", "30s", "--endpoints", urls.get(2).toString());
            assertThat(survivor.ready()).isNotDone();
            assertThat(status.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(status.out().get(1)).containsPattern("unknown +0 +unknown .* the log reaches index [1-9]");
        }
    }
}

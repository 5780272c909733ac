package io.mandate.verify.faults;

import static io.mandate.testkit.Eventually.holdsWithin;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the directory of a stopped member with each combination of kept and changed flags, here and on etcd, and
 * prints whether a write through it reaches the cluster.
 */
@Tag("long")
@Timeout(1_800)
class CopiesAndRenamesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    @TempDir
    private Path directory;

    /** What {@code --initial-cluster} names beside the node itself. */
    private enum Others {
        MEMBERS,
        NOBODY,
        STRANGERS
    }

    private enum Result {
        JOINS,
        REFUSED,
        KEPT_OUT
    }

    private record Start(boolean newName, boolean newToken, boolean existing, Others others, boolean newAddress) {
        static Stream<Start> all() {
            return Stream.of(Others.values())
                    .flatMap(others -> IntStream.range(0, 16)
                            .mapToObj(bits ->
                                    new Start((bits & 1) > 0, (bits & 2) > 0, (bits & 4) > 0, others, (bits & 8) > 0)));
        }

        Result expected() {
            if (others == Others.STRANGERS && (newName || newToken)) {
                return Result.REFUSED;
            }
            return newAddress && others != Others.MEMBERS ? Result.KEPT_OUT : Result.JOINS;
        }

        String[] flags(ProcessCluster cluster) {
            String name = newName ? "test" : "n3";
            String url = newAddress ? freeUrl() : cluster.node(2).peerUrl();
            String list = switch (others) {
                case MEMBERS ->
                    ",n1=" + cluster.node(0).peerUrl() + ",n2="
                            + cluster.node(1).peerUrl();
                case NOBODY -> "";
                case STRANGERS -> ",n1=" + freeUrl() + ",n2=" + freeUrl();
            };
            return new String[] {
                "--name=" + name,
                "--initial-cluster-token="
                        + (newToken ? "test" : cluster.directory().getFileName()),
                "--initial-cluster-state=" + (existing ? "existing" : "new"),
                "--initial-cluster=" + name + "=" + url + list,
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url
            };
        }

        private static String freeUrl() {
            return "http://127.0.0.1:" + ProcessCluster.freePort();
        }
    }

    @Test
    void onlyTheMembersAddressOrAListOfTheMembersLetsADirectoryJoin() {
        Map<Start, Result> ours = tryAll(ServerBinary.mandate());
        Map<Start, Result> etcds = tryAll(TestedServer.etcd());

        ours.forEach((start, result) -> System.out.println(start + " mandate=" + result + " etcd=" + etcds.get(start)));
        assertThat(ours)
                .allSatisfy(
                        (start, result) -> assertThat(result).as("%s", start).isEqualTo(start.expected()));
        assertThat(etcds)
                .allSatisfy((start, result) -> assertThat(start.newAddress || result == Result.JOINS)
                        .as("etcd serves %s", start)
                        .isTrue());
    }

    private Map<Start, Result> tryAll(ServerBinary server) {
        Map<Start, Result> results = new LinkedHashMap<>();
        try (ProcessCluster cluster = ProcessCluster.of(server, 3, directory).start()) {
            ClusterNode node = cluster.node(2);
            for (Start start : Start.all().toList()) {
                node.stop(ProcessCluster.STOP_TIMEOUT);
                ServerProcess process = node.launch(start.flags(cluster));
                holdsWithin(PATIENCE, () -> !process.isAlive() || process.saysReady());
                if (process.saysReady()) {
                    node.awaitReady(ProcessCluster.READY_TIMEOUT);
                    NodeClient.put(node, "written", start.toString());
                    assertThat(NodeClient.get(cluster.node(0), "written")).isEqualTo(start.toString());
                    results.put(start, Result.JOINS);
                } else {
                    results.put(start, process.isAlive() ? Result.KEPT_OUT : Result.REFUSED);
                }
                process.close();
                // Whatever has happened, the member itself serves again.
                cluster.restart(2);
            }
        }
        return results;
    }
}

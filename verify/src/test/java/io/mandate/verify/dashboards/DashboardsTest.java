package io.mandate.verify.dashboards;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(300)
class DashboardsTest {
    @TempDir
    private Path directory;

    @BeforeAll
    static void requirePrometheus() {
        Prometheus.binary();
    }

    /** Two nodes are the fewest that have peers. */
    @Test
    void runningNodesAnswerEveryQueryOfTheirDashboard() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.of(TestedServer.mandate(), 2, directory, "--groups", "2");
                Prometheus prometheus = Prometheus.scraping(cluster.endpoints(), directory)) {
            cluster.start();
            Dashboard.read("nodes.json").assertAnsweredBy(prometheus, () -> NodeClient.put(cluster.node(0), "k", "v"));
            assertThat(prometheus.answers("mandate_leases{group=\"2\"}"))
                    .as("a query that finds nothing")
                    .isFalse();
        }
    }

    @Test
    void everyMetricOfAQueryIsFound() {
        assertThat(new Dashboard(List.of("sum by (le) (rate(a_total{b=\"c\"}[1m])) / on (d) standby or 1e3 * e"))
                        .metrics())
                .containsExactlyInAnyOrder("a_total", "standby", "e");
    }
}

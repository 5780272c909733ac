package io.mandate.verify.dashboards;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("servers")
@Timeout(300)
class DashboardsTest {
    @TempDir
    private Path directory;

    @BeforeAll
    static void requirePrometheus() {
        ExternalTool.PROMETHEUS.path();
    }

    /** Two nodes are the fewest that have peers. */
    @Test
    void runningNodesAnswerEveryQueryOfTheirDashboard() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.of(TestedServer.mandate(), 2, directory, "--groups", "2");
                Prometheus prometheus = Prometheus.scraping(cluster.endpoints(), directory)) {
            cluster.start();
            Dashboard.read("nodes.json").assertAnsweredBy(prometheus, () -> write(cluster));
            Dashboard.ofAlerts("mandate-nodes").assertAnsweredBy(prometheus, () -> {});
            assertThat(prometheus.answers("mandate_leases{group=\"2\"}"))
                    .as("a query that finds nothing")
                    .isFalse();
        }
    }

    /** The write only moves the meters, and is repeated: on a busy machine an election may fail one. */
    private static void write(ProcessCluster cluster) {
        try {
            NodeClient.put(cluster.node(0), "k", "v");
        } catch (StatusRuntimeException failed) {
            assertThat(failed.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void aRunningApplicationAnswersEveryQueryOfItsDashboard() throws Exception {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        ScriptedServer page = serve(registry);
        try (InMemoryStore store = SimulatedStore.inMemory();
                ElectionRuntime runtime = ElectionRuntime.create();
                Prometheus prometheus = Prometheus.scraping(
                        List.of("127.0.0.1:" + page.address().getPort()), directory)) {
            new ElectionMetrics(runtime).bindTo(registry);
            PartitionedWorkload.of(store, "orders", 4)
                    .runtime(runtime)
                    .member("a")
                    .rebalanceDelay(Duration.ZERO)
                    .joinAsync(Partition::drainRequested);
            Election.on(store)
                    .runtime(runtime)
                    .name("import")
                    .lock()
                    .acquireAsync()
                    .join()
                    .close();
            Election billing =
                    Election.on(store).runtime(runtime).name("billing").join();

            Election.on(store)
                    .runtime(runtime)
                    .name("shop")
                    .join()
                    .schedule(Schedule.fixedRate(Schedule.PERIOD_MIN))
                    .name("tick")
                    .partitions(2)
                    .start((term, slot) -> {});
            Dashboard.ofAlerts("mandate-applications").assertAnsweredBy(prometheus, () -> {});
            Dashboard.read("clients.json")
                    .assertAnsweredBy(prometheus, () -> billing.lead().join().close());
        } finally {
            page.close();
        }
    }

    private static ScriptedServer serve(PrometheusMeterRegistry registry) {
        return new ScriptedServer((request, exchange) -> {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            ScriptedServer.reply(exchange, 200, registry.scrape());
        });
    }

    @Test
    void everyMetricOfAQueryIsFound() {
        assertThat(new Dashboard(List.of("sum by (le) (rate(a_total{b=\"c\"}[1m])) / on (d) standby or 1e3 * e"))
                        .metrics())
                .containsExactlyInAnyOrder("a_total", "standby", "e");
    }
}

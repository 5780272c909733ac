package io.mandate.verify.dashboards;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the shipped alert rules through simulated days, with the promtool that comes with Prometheus.
 * {@link DashboardsTest} checks that the meters which the rules name exist.
 */
@Tag("servers")
@Tag("rehearsal")
class AlertRulesTest {
    @Test
    void eachFaultRaisesAnAlertThatLastsAndADeploymentRaisesNone(@TempDir Path directory) {
        Path promtool = ExternalTool.PROMETHEUS.path().resolveSibling("promtool");
        Path days = Path.of("src/test/resources/days-of-alerts.yaml").toAbsolutePath();
        List<String> command = List.of(promtool.toString(), "test", "rules", days.toString());

        try (ServerProcess process = ServerProcess.start("promtool", command, directory, directory.resolve("log"))) {
            assertThat(process.awaitExit(Duration.ofMinutes(5)))
                    .as(process::log)
                    .isZero();
        }
    }
}

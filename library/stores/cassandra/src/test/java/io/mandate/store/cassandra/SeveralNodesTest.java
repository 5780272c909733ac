package io.mandate.store.cassandra;

import static io.mandate.testkit.Eventually.eventually;

import com.datastax.oss.driver.api.core.CqlSession;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SeveralNodesTest {
    @Test
    void eachNodeThatDoesNotSyncItsCommitsIsNamed() {
        try (Cluster cluster = Cluster.start(2, "periodic\ncommitlog_sync_period: 10s");
                CqlSession session = cluster.administrator();
                SettingsLog log = new SettingsLog()) {
            eventually(
                    "both nodes are connected",
                    () -> session.getMetadata().getNodes().values().stream()
                                    .filter(node -> node.getOpenConnections() > 0)
                                    .count()
                            == 2);

            RecordTable.open(session, CassandraOptions.of("app").withTimeout(Duration.ofSeconds(30)))
                    .toCompletableFuture()
                    .join();

            cluster.addresses()
                    .forEach(node -> eventually(
                            "a warning for " + node,
                            () -> log.lines.stream()
                                    .anyMatch(line -> line.startsWith("store-may-lose-writes")
                                            && line.contains(":" + node.getPort()))));
        }
    }
}

package io.mandate.store.cassandra;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("long")
@Execution(ExecutionMode.SAME_THREAD) // One test changes where the roles are.
class SeveralNodesTest {
    private static final int NODES = 3;
    private static final CassandraOptions OPTIONS = CassandraOptions.of("app").withTimeout(Duration.ofSeconds(30));

    @AutoClose
    private static final Cluster CLUSTER = Cluster.start(NODES, "periodic\ncommitlog_sync_period: 10s");

    @AutoClose
    private final CqlSession session = CLUSTER.administrator();

    @AutoClose
    private final SettingsLog log = new SettingsLog();

    @Test
    void eachNodeThatDoesNotSyncItsCommitsIsNamed() {
        eventually(
                "all nodes are connected",
                () -> session.getMetadata().getNodes().values().stream()
                                .filter(node -> node.getOpenConnections() > 0)
                                .count()
                        == NODES);

        RecordTable.open(session, OPTIONS).toCompletableFuture().join();

        CLUSTER.addresses()
                .forEach(node -> eventually(
                        "a warning for " + node,
                        () -> log.lines.stream()
                                .anyMatch(line -> line.startsWith("store-may-lose-writes")
                                        && line.contains(":" + node.getPort()))));
    }

    @Test
    void aCheckOfTheRolesThatFailsSaysSo() {
        session.close();

        RoleReplicas.check(session, OPTIONS).toCompletableFuture().join();

        assertThat(log.lines).anyMatch(line -> line.matches("store-settings-unchecked .*system_auth.*"));
    }

    @Test
    void rolesThatOneLostNodeTakesAwayAreNamed() {
        RoleReplicas.check(session, OPTIONS).toCompletableFuture().join();
        assertThat(log.lines).noneMatch(line -> line.startsWith("store-depends-on-one-node"));

        Cluster.define(
                session,
                "ALTER KEYSPACE system_auth WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        try (CqlSession application = CLUSTER.application()) {
            RecordTable.open(application, OPTIONS).toCompletableFuture().join();

            eventually(
                    "a warning",
                    () -> log.lines.stream()
                            .anyMatch(line -> line.matches("store-depends-on-one-node .*factor of 1.*ALTER.*")));
        }
    }
}

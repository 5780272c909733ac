package io.mandate.verify.nemesis.application;

import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.PostgresReplicas;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The stores of the scenarios, with their settings. One store serves all scenarios of a run. */
enum StoreKind {
    MANDATE,
    ETCD,
    POSTGRESQL,
    ZOOKEEPER,
    KUBERNETES;

    private static final int SERVERS = 3;

    /** So long PostgreSQL's primary commits without its standby before it dies. */
    private static final Duration COMMITS_LOST = Duration.ofSeconds(1);

    /** ZooKeeper's usual settings, under which Curator gets a session as short as the TTL. */
    private static final List<String> ZOO_CFG =
            List.of("tickTime=2000", "minSessionTimeout=4000", "maxSessionTimeout=40000");

    ServedStore start(Path directory) throws Exception {
        return switch (this) {
            case MANDATE -> cluster(node(), directory).asStore();
            case ETCD ->
                cluster(ServerBinary.etcd(ExternalTool.ETCD.path()), directory).asStore();
            case POSTGRESQL -> {
                PostgresReplicas replicas = new PostgresReplicas();
                PostgresReplicas.execute(
                        replicas.primary(),
                        "CREATE TABLE shedlock (name TEXT PRIMARY KEY, lock_until TIMESTAMP, locked_at TIMESTAMP,"
                                + " locked_by TEXT)");
                yield ServedStore.postgres(replicas, COMMITS_LOST);
            }
            case ZOOKEEPER -> ServedStore.zooKeeper(Ensemble.start(SERVERS, ZOO_CFG, List.of()));
            case KUBERNETES -> ServedStore.kubernetes(directory.resolve("kubeconfig"));
        };
    }

    static ServerBinary node() {
        return ServerBinary.mandate("-XX:TieredStopAtLevel=1", "-Xmx256m");
    }

    static ProcessCluster cluster(ServerBinary binary, Path directory) {
        return ProcessCluster.of(binary, SERVERS, directory).start();
    }
}

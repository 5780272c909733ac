package io.mandate.verify.nemesis.application;

import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.KubeApiServer;
import io.mandate.fixtures.PostgresReplicas;
import io.mandate.verify.nemesis.worker.Worker;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The servers of a store, which serve all scenarios of a run.
 *
 * @param address makes a client's address of {@code host:port} for each of the ports, with commas between them
 */
record ServedStore(List<Integer> ports, Function<String, String> address, FailOver failOver, AutoCloseable servers) {
    /** Kills the leading server. Healing starts it again. */
    interface FailOver {
        Fault.Injected begin() throws Exception;
    }

    enum Kind {
        MANDATE,
        ETCD,
        POSTGRESQL,
        ZOOKEEPER,
        KUBERNETES
    }

    private static final int SERVERS = 3;

    /** So long PostgreSQL's primary commits without its standby before it dies. */
    private static final Duration COMMITS_LOST = Duration.ofSeconds(1);

    static ServedStore start(Kind kind, Path directory) throws Exception {
        return switch (kind) {
            case MANDATE -> of(cluster(ServerBinary.mandate("-XX:TieredStopAtLevel=1", "-Xmx256m"), directory));
            case ETCD -> of(cluster(ServerBinary.etcd(ExternalTool.ETCD.path()), directory));
            case POSTGRESQL -> postgresql();
            case ZOOKEEPER -> zookeeper();
            case KUBERNETES -> kubernetes();
        };
    }

    static ProcessCluster cluster(ServerBinary binary, Path directory) {
        return ProcessCluster.of(binary, SERVERS, directory).start();
    }

    static ServedStore of(ProcessCluster cluster) {
        return new ServedStore(
                cluster.clientUrls().stream()
                        .map(url -> URI.create(url).getPort())
                        .toList(),
                hosts -> "etcd://" + hosts,
                () -> {
                    int leader = cluster.awaitLeader();
                    cluster.node(leader).kill9();
                    return () -> {
                        cluster.restart(leader);
                        return true;
                    };
                },
                cluster);
    }

    private static ServedStore postgresql() throws Exception {
        PostgresReplicas replicas = new PostgresReplicas();
        PostgresReplicas.execute(
                replicas.primary(),
                "CREATE TABLE shedlock (name TEXT PRIMARY KEY, lock_until TIMESTAMP, locked_at TIMESTAMP,"
                        + " locked_by TEXT)");
        return new ServedStore(
                replicas.ports(),
                PostgresReplicas::url,
                () -> {
                    replicas.cutOffStandby();
                    Pause.of(COMMITS_LOST);
                    replicas.killPrimary();
                    return () -> {
                        replicas.rebuildKilled();
                        return true;
                    };
                },
                replicas::end);
    }

    private static ServedStore zookeeper() {
        Ensemble ensemble = Ensemble.start(
                SERVERS, List.of("tickTime=1000", "minSessionTimeout=" + Worker.TTL.toMillis()), List.of());
        return new ServedStore(
                IntStream.range(0, SERVERS).mapToObj(ensemble::portOf).toList(),
                hosts -> "zk://" + hosts,
                () -> {
                    int leader = ensemble.leader();
                    ensemble.server(leader).kill();
                    return () -> {
                        ensemble.restart(leader);
                        return true;
                    };
                },
                ensemble);
    }

    private static ServedStore kubernetes() throws Exception {
        KubeApiServer server = KubeApiServer.onEtcd();
        return new ServedStore(
                List.of(server.address().getPort()),
                host -> "https://" + host,
                () -> {
                    throw new UnsupportedOperationException("there is only one API server");
                },
                server);
    }
}

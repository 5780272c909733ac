package io.mandate.bench.elections;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.mandate.bench.harness.LiveHeap;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.fixtures.Dynalite;
import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.KubeApiServer;
import io.mandate.postgres.Postgres;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The stores, each as one server on this machine, and the libraries that hold elections on them. */
enum ServedStore {
    POSTGRESQL("PostgreSQL", Library.SHEDLOCK) {
        @Override
        Running start(Path directory) throws Exception {
            EmbeddedPostgres server = Postgres.start();
            String address = server.getJdbcUrl("postgres", "postgres");
            return new Running(address, () -> transactions(address), server);
        }
    },
    KUBERNETES("Kubernetes", Library.FABRIC8) {
        @Override
        Running start(Path directory) throws Exception {
            KubeApiServer server = KubeApiServer.onEtcd();
            server.writeKubeconfig(Path.of(System.getenv("KUBECONFIG")));
            KubernetesClient client = new KubernetesClientBuilder().build();
            return new Running("kubernetes:default", () -> sum(KUBERNETES_REQUESTS, client.raw("/metrics")), () -> {
                client.close();
                server.close();
            });
        }
    },
    ZOOKEEPER("ZooKeeper", Library.CURATOR) {
        @Override
        Running start(Path directory) {
            // As in ZooKeeper's sample configuration.
            Ensemble server = Ensemble.start(1, List.of("tickTime=2000", "minSessionTimeout=4000"), List.of());
            return new Running("zk://" + server.addresses(), server::requests, server::close);
        }
    },
    CONSUL("Consul") {
        @Override
        Running start(Path directory) throws Exception {
            ConsulCluster server = new ConsulCluster(
                    1, () -> "telemetry { prometheus_retention_time = \"1h\", disable_hostname = true }");
            server.start();
            String metrics = server.agent() + "/v1/agent/metrics?format=prometheus";
            return new Running(
                    "consul://" + server.agent().getAuthority(),
                    () -> sum(CONSUL_REQUESTS, LiveHeap.get(metrics)),
                    server::close);
        }
    },
    DYNAMODB("DynamoDB (emulated)") {
        @Override
        Running start(Path directory) throws Exception {
            Dynalite server = Dynalite.start();
            return new Running(server.storeAddress("mandate"), AwsRequests::count, server::close);
        }
    },
    ETCD("etcd") {
        @Override
        Running start(Path directory) {
            return cluster(ServerBinary.etcd(ExternalTool.ETCD.path()), 1, directory);
        }
    },
    MANDATE("Mandate") {
        @Override
        Running start(Path directory) {
            return cluster(ServerBinary.mandate(), 1, directory);
        }
    };

    /** Counts requests since the server has started. */
    interface Requests {
        long count() throws Exception;
    }

    /** A started server, and its address for {@link io.mandate.election.store.Stores}. */
    record Running(String address, Requests requests, Closeable server) implements Closeable {
        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    private static final Pattern KUBERNETES_REQUESTS =
            Pattern.compile("^apiserver_request_total\\{[^}]*resource=\"leases\"[^}]*} (.+)$", Pattern.MULTILINE);
    private static final Pattern CONSUL_REQUESTS =
            Pattern.compile("^consul_http_[A-Z]+_v1_(?:kv|txn)\\w*_count(?:\\{[^}]*})? (.+)$", Pattern.MULTILINE);
    private static final Pattern GRPC_MESSAGES =
            Pattern.compile("^grpc_server_msg_received_total\\{[^}]*} (.+)$", Pattern.MULTILINE);

    final String title;
    private final Library usual;

    ServedStore(String title) {
        this(title, Library.MANDATE);
    }

    /** @param usual what people use for elections on this store */
    ServedStore(String title, Library usual) {
        this.title = title;
        this.usual = usual;
    }

    /** Those to compare on this store. */
    Set<Library> libraries() {
        return EnumSet.of(Library.MANDATE, usual);
    }

    /** @param directory for data and logs, if the server has none of its own */
    abstract Running start(Path directory) throws Exception;

    /** As {@link #start}, but etcd and Mandate have three nodes, and PostgreSQL waits for its disk. */
    Running startDurable(Path directory) throws Exception {
        return switch (this) {
            case MANDATE -> cluster(ServerBinary.mandate(), 3, directory);
            case ETCD -> cluster(ServerBinary.etcd(ExternalTool.ETCD.path()), 3, directory);
            case POSTGRESQL -> {
                DurablePostgres server = new DurablePostgres(directory);
                yield new Running(server.address(), () -> transactions(server.address()), server);
            }
            default -> start(directory);
        };
    }

    private static Running cluster(ServerBinary binary, int nodes, Path directory) {
        ProcessCluster cluster = ProcessCluster.of(binary, nodes, directory).start();
        return new Running(
                "etcd://" + String.join(",", cluster.endpoints()),
                () -> sum(GRPC_MESSAGES, LiveHeap.get(cluster.node(0).clientUrl() + "/metrics")),
                cluster::close);
    }

    private static long sum(Pattern counter, String metrics) {
        return Math.round(counter.matcher(metrics)
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .sum());
    }

    /** Every statement of both libraries is a transaction of its own. */
    private static long transactions(String address) throws Exception {
        try (Connection connection = DriverManager.getConnection(address);
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT sum(xact_commit + xact_rollback) FROM pg_stat_database")) {
            row.next();
            return row.getLong(1);
        }
    }
}

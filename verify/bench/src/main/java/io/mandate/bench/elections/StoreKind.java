package io.mandate.bench.elections;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.mandate.bench.harness.LiveHeap;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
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
enum StoreKind {
    POSTGRESQL("PostgreSQL", Library.SHEDLOCK),
    KUBERNETES("Kubernetes", Library.FABRIC8),
    ZOOKEEPER("ZooKeeper", Library.CURATOR),
    CONSUL("Consul", Library.MANDATE),
    DYNAMODB("DynamoDB (emulated)", Library.MANDATE),
    ETCD("etcd", Library.MANDATE),
    MANDATE("Mandate", Library.MANDATE);

    /** Counts requests since the server has started. */
    interface Requests {
        long count() throws Exception;
    }

    /** A started store, and the counter of its requests. */
    record Running(ServedStore served, Requests requests) implements Closeable {
        String address() {
            return served.address();
        }

        @Override
        public void close() throws IOException {
            served.close();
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

    /** @param usual what people use for elections on this store */
    StoreKind(String title, Library usual) {
        this.title = title;
        this.usual = usual;
    }

    /** Those to compare on this store. */
    Set<Library> libraries() {
        return EnumSet.of(Library.MANDATE, usual);
    }

    /** Starts one server. The directory takes its data and logs, if it has none of its own. */
    Running start(Path directory) throws Exception {
        return switch (this) {
            case POSTGRESQL -> postgres(ServedStore.postgres());
            case KUBERNETES ->
                new Running(
                        ServedStore.kubernetes(Path.of(System.getenv("KUBECONFIG"))), StoreKind::kubernetesRequests);
            case ZOOKEEPER -> {
                // As in ZooKeeper's sample configuration.
                Ensemble server = Ensemble.start(1, List.of("tickTime=2000", "minSessionTimeout=4000"), List.of());
                yield new Running(ServedStore.zooKeeper(server), server::requests);
            }
            case CONSUL -> {
                ConsulCluster server = new ConsulCluster(
                        1, () -> "telemetry { prometheus_retention_time = \"1h\", disable_hostname = true }");
                String metrics = "/v1/agent/metrics?format=prometheus";
                yield new Running(
                        ServedStore.consul(server), () -> sum(CONSUL_REQUESTS, LiveHeap.get(server.agent() + metrics)));
            }
            case DYNAMODB -> new Running(ServedStore.dynamoDb(), AwsRequests::count);
            case ETCD, MANDATE -> cluster(1, directory);
        };
    }

    /** As {@link #start}, but etcd and Mandate have three nodes, and PostgreSQL waits for its disk. */
    Running startDurable(Path directory) throws Exception {
        return switch (this) {
            case ETCD, MANDATE -> cluster(3, directory);
            case POSTGRESQL -> postgres(ServedStore.postgres(new DurablePostgres(directory)));
            default -> start(directory);
        };
    }

    private Running cluster(int nodes, Path directory) {
        ServerBinary binary = this == ETCD ? ServerBinary.etcd(ExternalTool.ETCD.path()) : ServerBinary.mandate();
        ProcessCluster cluster = ProcessCluster.of(binary, nodes, directory).start();
        return new Running(
                cluster.asStore(),
                () -> sum(GRPC_MESSAGES, LiveHeap.get(cluster.node(0).clientUrl() + "/metrics")));
    }

    private static Running postgres(ServedStore server) {
        return new Running(server, () -> transactions(server.address()));
    }

    private static long kubernetesRequests() {
        try (KubernetesClient client = new KubernetesClientBuilder().build()) {
            return sum(KUBERNETES_REQUESTS, client.raw("/metrics"));
        }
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

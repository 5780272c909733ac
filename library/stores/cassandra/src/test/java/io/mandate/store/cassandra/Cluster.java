package io.mandate.store.cassandra;

import static io.mandate.testkit.Eventually.eventually;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Cassandra nodes, each in a process of its own, with the keyspace {@code app} and the table of a store. Clients log
 * in, and may do what the guide tells an administrator to allow. Every node has all records and all roles.
 */
final class Cluster implements AutoCloseable {
    /** The class path of a server: the module {@code verify/fixtures/cassandra} writes it. */
    private static final Path CLASS_PATH = Path.of("../../../verify/fixtures/cassandra/target/class-path");

    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration DEFINITION = Duration.ofSeconds(30);

    /** Cassandra 5.0 needs the security manager, which JDK 24 has removed, so it runs on JDK 17. */
    private static final String JAVA_VARIABLE = "CASSANDRA_JAVA_BIN";

    /** What Cassandra opens in its own file {@code jvm17-server.options}. */
    private static final String OPENED = "java.io java.lang java.lang.module java.lang.reflect java.math java.nio"
            + " java.util java.util.concurrent java.util.concurrent.atomic jdk.internal.loader jdk.internal.math"
            + " jdk.internal.misc jdk.internal.module jdk.internal.ref jdk.internal.reflect jdk.internal.util.jar"
            + " sun.nio.ch";

    /** By default nodes wait for others that may start, and measure for seconds what their memory holds. */
    private static final List<String> PROPERTIES = List.of(
            "-Dio.netty.tryReflectionSetAccessible=true",
            "-Dcassandra-foreground=yes",
            "-Dcassandra.ring_delay_ms=1000",
            "-Dcassandra.skip_wait_for_gossip_to_settle=0",
            "-Dcassandra.superuser_setup_delay_ms=0",
            "-Dcassandra.memtable.row_overhead_size=180",
            "-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4");

    private static final String SETTINGS = """
            cluster_name: test
            num_tokens: 1
            initial_token: %1$d
            partitioner: org.apache.cassandra.dht.Murmur3Partitioner
            endpoint_snitch: SimpleSnitch
            listen_address: 127.0.0.1
            rpc_address: 127.0.0.1
            storage_port: %2$d
            native_transport_port: %3$d
            seed_provider:
              - class_name: org.apache.cassandra.locator.SimpleSeedProvider
                parameters: [{seeds: "%4$s"}]
            authenticator: PasswordAuthenticator
            authorizer: CassandraAuthorizer
            default_keyspace_rf: %6$d
            commitlog_sync: %5$s
            paxos_variant: v2
            """;

    private static final String LOG = """
            <configuration>
              <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %level %logger{0} %msg%n</pattern></encoder>
              </appender>
              <root level="WARN"><appender-ref ref="OUT" /></root>
            </configuration>
            """;

    private static @Nullable Cluster shared;

    private final List<Integer> ports = new ArrayList<>();
    private final List<StoreProcess> nodes = new ArrayList<>();

    /** One node for all classes of tests in this JVM, which ends it. */
    static synchronized Cluster shared() {
        if (shared == null) {
            Cluster started = start(1, "periodic\ncommitlog_sync_period: 10s");
            Runtime.getRuntime().addShutdownHook(new Thread(started::close));
            shared = started;
        }
        return shared;
    }

    /** @param sync when a node has acknowledged writes on its disk, as in {@code cassandra.yaml} */
    static Cluster start(int size, String sync) {
        Cluster cluster = new Cluster();
        try {
            cluster.startNodes(size, sync);
            cluster.define(size);
            return cluster;
        } catch (IOException | RuntimeException | Error failed) {
            cluster.close();
            throw new IllegalStateException("no cluster of " + size + " nodes", failed);
        }
    }

    private void startNodes(int size, String sync) throws IOException {
        List<Integer> storagePorts = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            storagePorts.add(StoreProcess.freePort());
            ports.add(StoreProcess.freePort());
        }
        // A seed does not wait for others when it joins.
        String seeds = String.join(
                ",", storagePorts.stream().map(port -> "127.0.0.1:" + port).toList());
        for (int i = 0; i < size; i++) {
            String settings =
                    SETTINGS.formatted(Long.MAX_VALUE / size * i, storagePorts.get(i), ports.get(i), seeds, sync, size);
            nodes.add(StoreProcess.start(directory -> command(directory, settings)));
        }
        IntStream.range(0, size).forEach(this::awaitServing);
    }

    private static List<String> command(Path directory, String settings) throws IOException {
        String java = Objects.requireNonNull(
                System.getenv(JAVA_VARIABLE),
                JAVA_VARIABLE + " must name the java of JDK 17: see verify/servers/install");
        Path yaml = Files.writeString(directory.resolve("cassandra.yaml"), settings);
        Path log = Files.writeString(directory.resolve("logback.xml"), LOG);
        return Stream.of(
                        Stream.of(
                                java,
                                "-Xmx256m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Dcassandra.config=" + yaml.toUri(),
                                "-Dcassandra.storagedir=" + directory,
                                // Native libraries are unpacked there, and stay if the process is killed.
                                "-Djava.io.tmpdir=" + directory,
                                "-Dlogback.configurationFile=" + log),
                        PROPERTIES.stream(),
                        Stream.of(OPENED.split(" ")).map(name -> "--add-opens=java.base/" + name + "=ALL-UNNAMED"),
                        Stream.of(
                                "--add-exports=java.management.rmi/com.sun.jmx.remote.internal.rmi=ALL-UNNAMED",
                                "--add-exports=java.rmi/sun.rmi.registry=ALL-UNNAMED",
                                "--add-exports=java.rmi/sun.rmi.server=ALL-UNNAMED",
                                "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
                                "-cp",
                                Files.readString(CLASS_PATH),
                                "org.apache.cassandra.service.CassandraDaemon"))
                .flatMap(options -> options)
                .toList();
    }

    /** Waits until a node accepts clients, which is the last thing that it does when it starts. */
    void awaitServing(int node) {
        nodes.get(node).await("node " + node + " serves", START, () -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(node))) {
                return socket.isConnected();
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    /** What the guide has an administrator run. */
    private void define(int replicas) {
        // Cassandra creates the first role after it has begun to serve.
        try (CqlSession administrator = eventually(
                        "the first role can log in", this::tryAdministrator, Optional::isPresent)
                .orElseThrow()) {
            for (String definition : List.of(
                    "CREATE KEYSPACE app WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': "
                            + replicas + "}",
                    "CREATE TABLE app.mandate (name text PRIMARY KEY, version uuid, content text, summary text)",
                    "CREATE ROLE app WITH LOGIN = true AND PASSWORD = 'secret'",
                    "GRANT SELECT ON app.mandate TO app",
                    "GRANT MODIFY ON app.mandate TO app")) {
                define(administrator, definition);
            }
        }
    }

    private Optional<CqlSession> tryAdministrator() {
        try {
            return Optional.of(administrator());
        } catch (AllNodesFailedException notYet) {
            return Optional.empty();
        }
    }

    CqlSession administrator() {
        return session(addresses(), "cassandra", "cassandra");
    }

    /** Changes the schema, which takes longer than other requests. */
    static void define(CqlSession administrator, String definition) {
        administrator.execute(SimpleStatement.newInstance(definition).setTimeout(DEFINITION));
    }

    /** A session as an application has it, which repeats requests as often as the driver lets it. */
    static CqlSession session(List<InetSocketAddress> nodes, String user, String password) {
        return CqlSession.builder()
                .addContactPoints(nodes)
                .withLocalDatacenter("datacenter1")
                .withAuthCredentials(user, password)
                .withConfigLoader(DriverConfigLoader.programmaticBuilder()
                        .withBoolean(DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, true)
                        .withClass(DefaultDriverOption.RETRY_POLICY_CLASS, RepeatAborted.class)
                        .withInt(DefaultDriverOption.CONNECTION_POOL_LOCAL_SIZE, 4)
                        .withDuration(DefaultDriverOption.RECONNECTION_BASE_DELAY, Duration.ofMillis(10))
                        .withDuration(DefaultDriverOption.RECONNECTION_MAX_DELAY, Duration.ofMillis(100))
                        .build())
                .build();
    }

    /** A session of the role that may use the table. */
    CqlSession application() {
        return session(addresses(), "app", "secret");
    }

    /** A store as the commands open it. */
    LeaseStore open() {
        String nodes =
                String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
        return new CassandraStoreProvider(Map.of(OwnSession.USER, "app", OwnSession.PASSWORD, "secret"))
                .open("cassandra://" + nodes + "/app", Duration.ofSeconds(2));
    }

    /** All nodes, as clients reach them. */
    List<InetSocketAddress> addresses() {
        return ports.stream()
                .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .toList();
    }

    StoreProcess node(int node) {
        return nodes.get(node);
    }

    @Override
    public void close() {
        for (StoreProcess node : nodes) {
            try {
                node.close();
            } catch (IOException leftBehind) {
                throw new UncheckedIOException(leftBehind);
            }
        }
    }

    /** The server and its version, as it tells them. */
    static String product(CqlSession session) {
        Row local = session.execute("SELECT release_version FROM system.local").one();
        return "Cassandra " + (local == null ? "" : local.getString("release_version"));
    }
}

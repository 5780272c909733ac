package io.mandate.store.kubernetes;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A real API server on loopback, with an etcd or a Mandate node below it. The user {@code admin} may do everything, and
 * {@code guest} nothing; their tokens are their names.
 */
public final class KubeApiServer implements AutoCloseable {
    /** It takes some seconds, and far more on a busy machine. */
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private final Path directory;
    private final Runnable endStorage;
    private final int port;
    private final List<String> command;
    private final Path log;
    private Process process;

    private KubeApiServer(Path program, Path directory, Runnable endStorage, int storagePort) throws Exception {
        this.directory = directory;
        this.endStorage = endStorage;
        this.port = FreePorts.one();
        Path key = Files.writeString(directory.resolve("accounts.key"), accountKey());
        Path users = Files.writeString(directory.resolve("users"), "admin,admin,1,system:masters\nguest,guest,2\n");
        this.command = List.of(
                program.toString(),
                "--etcd-servers=http://127.0.0.1:" + storagePort,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--cert-dir=" + directory.resolve("certificates"),
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=10.0.0.0/24",
                "--service-account-issuer=https://localhost",
                "--service-account-signing-key-file=" + key,
                "--service-account-key-file=" + key,
                "--disable-admission-plugins=ServiceAccount",
                "--authorization-mode=RBAC",
                "--token-auth-file=" + users);
        this.log = directory.resolve("kube-apiserver.log");
        this.process = run(log, command);
    }

    public static KubeApiServer onEtcd() throws Exception {
        Path apiServer = program("KUBE_APISERVER_BIN", "kube-apiserver");
        Path etcd = program("ETCD_BIN", "etcd");
        Path directory = Files.createTempDirectory("mandate-kubernetes");
        int port = FreePorts.one();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + FreePorts.one();
        Process process = run(
                directory.resolve("etcd.log"),
                List.of(
                        etcd.toString(),
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer));
        return new KubeApiServer(apiServer, directory, () -> end(process), port).awaitReady();
    }

    static KubeApiServer onMandate() throws Exception {
        Path apiServer = program("KUBE_APISERVER_BIN", "kube-apiserver");
        Path directory = Files.createTempDirectory("mandate-kubernetes");
        int port = FreePorts.one();
        Node node = Node.start(NodeOptions.builder("only", directory.resolve("mandate"))
                .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + port)))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + FreePorts.one()))
                .build());
        node.ready().orTimeout(60, TimeUnit.SECONDS).join();
        return new KubeApiServer(apiServer, directory, node::close, port).awaitReady();
    }

    /** Without the program the test is skipped, or fails in CI. */
    private static Path program(String variable, String name) {
        String named = System.getenv(variable);
        if (named != null) {
            return Path.of(named);
        }
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> {
                    String missing = "there is no " + name + ": set " + variable + " to its path";
                    if ("true".equals(System.getenv("CI"))) {
                        return fail(missing);
                    }
                    System.err.println("*** SKIPPED, PROVES NOTHING: " + missing + " ***");
                    return Assumptions.abort(missing);
                });
    }

    private static Process run(Path log, List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    private static void end(Process process) {
        process.destroyForcibly().onExit().join();
    }

    /** With this key the server signs the tokens of service accounts, which no test uses. */
    private static String accountKey() throws GeneralSecurityException {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
        keys.initialize(2048);
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder()
                        .encodeToString(keys.generateKeyPair().getPrivate().getEncoded())
                + "\n-----END PRIVATE KEY-----\n";
    }

    /** Begins again with the same data. */
    void restart() throws IOException {
        process = run(log, command);
        awaitReady();
    }

    private KubeApiServer awaitReady() throws IOException {
        try {
            await("the certificate exists", () -> Files.exists(certificate()));
            try (ApiClient client = new ApiClient(options("admin"))) {
                await(
                        "the server is ready",
                        () -> client.send(false, "GET", "/readyz", "")
                                .handle((answer, failure) -> failure == null && answer.status() == Answer.OK)
                                .join());
            }
            return this;
        } catch (AssertionError late) {
            String output = Files.readString(log);
            close();
            throw new AssertionError(
                    late.getMessage() + "; the log ends with: "
                            + output.substring(Math.max(0, output.length() - 2_000)),
                    late);
        }
    }

    private void await(String what, Callable<Boolean> condition) {
        eventually(what, READY_MAX, () -> !process.isAlive() || condition.call(), done -> done);
        assertThat(process.isAlive()).as("the server runs").isTrue();
    }

    /** Kubernetes and its version. */
    String product() throws IOException {
        try (ApiClient client = new ApiClient(options("admin"))) {
            return "Kubernetes "
                    + client.send(false, "GET", "/version", "")
                            .join()
                            .object()
                            .text("gitVersion")
                            .substring(1);
        }
    }

    /** Ends the server without warning. */
    void kill() {
        end(process);
    }

    private Path certificate() {
        return directory.resolve("certificates").resolve("apiserver.crt");
    }

    /** Has {@code kubectl} use this server as its administrator, if its {@code KUBECONFIG} names the file. */
    public void writeKubeconfig(Path file) throws IOException {
        String authorityData = Base64.getEncoder().encodeToString(authority().getBytes(StandardCharsets.US_ASCII));
        Files.writeString(file, """
                {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                 "clusters": [{"name": "test", "cluster":
                   {"server": "https://127.0.0.1:%d", "certificate-authority-data": "%s"}}],
                 "users": [{"name": "admin", "user": {"token": "admin"}}],
                 "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}]}
                """.formatted(port, authorityData));
    }

    /** The server's certificate comes with that of its authority. */
    String authority() throws IOException {
        return Files.readString(certificate());
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    KubernetesOptions options(String user) throws IOException {
        return options(user, port);
    }

    /** @param entrance the port of the server, or of a proxy in front of it */
    KubernetesOptions options(String user, int entrance) throws IOException {
        return KubernetesOptions.of("https://127.0.0.1:" + entrance, "default")
                .withAuthority(authority())
                .withToken(() -> user)
                .withTimeout(Duration.ofSeconds(10));
    }

    @Override
    public void close() throws IOException {
        kill();
        endStorage.run();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

package io.mandate.store.dynamodb;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.store.records.CasStore;
import io.mandate.store.aws.AwsLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;

/**
 * Dynalite, an emulator of DynamoDB, as a process on a free port: {@code npm install dynalite@4.0.0}. Its tables are in
 * a directory and outlive the process.
 */
public final class Dynalite implements AutoCloseable {
    private static final String PROGRAM = System.getenv().getOrDefault("DYNALITE_BIN", "dynalite");
    private static final String REMEDY =
            "run 'npm install dynalite@4.0.0', and name node_modules/.bin/dynalite in DYNALITE_BIN";

    private static final String REGION = "eu-central-1";

    private final Path directory;
    private final int port;
    private Process process;

    private Dynalite() throws IOException {
        directory = Files.createTempDirectory("mandate-dynalite");
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        process = run();
    }

    /** For {@code @EnabledIf}: without dynalite a test is skipped, but fails in CI. */
    static boolean isInstalled() {
        try {
            new ProcessBuilder(PROGRAM, "--help")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
            return true;
        } catch (IOException missing) {
            if ("true".equals(System.getenv("CI"))) {
                throw new UncheckedIOException("there is no dynalite: " + REMEDY, missing);
            }
            System.err.println("*** THE STORE IS NOT TESTED: there is no dynalite: " + REMEDY + " ***");
            return false;
        }
    }

    public static Dynalite start() {
        try {
            Dynalite server = new Dynalite();
            server.awaitReady();
            return server;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Process run() throws IOException {
        Process started = new ProcessBuilder(
                        PROGRAM,
                        "--host",
                        "127.0.0.1",
                        "--port",
                        String.valueOf(port),
                        "--createTableMs",
                        "0",
                        "--path",
                        directory.resolve("tables").toString())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
        return started;
    }

    private Path log() {
        return directory.resolve("log");
    }

    private void awaitReady() {
        eventually("dynalite is ready", Duration.ofSeconds(60), () -> Files.readString(log()), log -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("dynalite has ended: " + log);
            }
            return log.contains("listening");
        });
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }

    void startAgain() throws IOException {
        process = run();
        awaitReady();
    }

    /** The emulator and its version. It does not tell, but the package does in which the program is. */
    String product() throws IOException {
        Path description = Path.of(PROGRAM).toRealPath().resolveSibling("package.json");
        return "DynamoDB (dynalite "
                + Files.readString(description).replaceAll("(?s).*\"version\": *\"([^\"]+).*", "$1") + ")";
    }

    /** A store with a client of its own. */
    DynamoDbRecords connect(DynamoDbOptions options) {
        return new DynamoDbRecords(DynamoDbStore.client(new AwsLocation(REGION, url(address()))), options);
    }

    /** Options for a table that is there. */
    DynamoDbOptions table(String name) {
        DynamoDbOptions options = DynamoDbOptions.of(name).withTimeout(Duration.ofSeconds(10));
        try (CasStore creator = connect(options.withTableCreated())) {
            eventually(
                    "the table " + name + " is there",
                    () -> creator.read("test/0")
                            .handle((found, beingCreated) -> found != null)
                            .toCompletableFuture()
                            .join());
        }
        return options;
    }

    /** Creates a table, and returns its address for {@link io.mandate.election.store.Stores}. */
    public String storeAddress(String table) {
        table(table);
        return "dynamodb:" + table + "?region=" + REGION + "&endpoint=" + url(address());
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    static String url(InetSocketAddress address) {
        return "http://127.0.0.1:" + address.getPort();
    }

    /** A client as an application makes it. */
    static DynamoDbAsyncClient client(InetSocketAddress address) {
        return DynamoDbAsyncClient.builder()
                .endpointOverride(URI.create(url(address)))
                .region(Region.of(REGION))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
    }

    @Override
    public void close() throws IOException {
        stop();
        new ProcessBuilder("rm", "-rf", directory.toString()).start().onExit().join();
    }
}

package io.mandate.verify.redis;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A redis-server on a free port. {@code REDIS_HOME} names the directory where Debian's packages are unpacked; without
 * it the server must be installed.
 */
final class RedisServer implements AutoCloseable {
    private static final String REMEDY = "install redis-server, or name the directory where redis-server, redis-tools,"
            + " liblzf1 and libjemalloc2 are unpacked in REDIS_HOME";

    final int port;
    private final ServerProcess process;

    private RedisServer(Path directory) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        String home = System.getenv().getOrDefault("REDIS_HOME", "");
        List<String> command = List.of(
                "env",
                "LD_LIBRARY_PATH=" + home + "/usr/lib/x86_64-linux-gnu",
                home + "/usr/bin/redis-server",
                "--bind",
                "127.0.0.1",
                "--port",
                String.valueOf(port),
                "--appendonly",
                "yes",
                "--appendfsync",
                "always",
                "--repl-diskless-sync-delay",
                "0",
                "--appenddirname",
                "log-" + port,
                "--dbfilename",
                port + ".rdb");
        process = ServerProcess.start("redis-server", command, directory, directory.resolve(port + ".log"));
    }

    /** Starts a server. Without the program the test is skipped, but fails in CI. */
    static RedisServer start(Path directory) throws IOException {
        RedisServer server = new RedisServer(directory);
        eventually("redis-server is ready", () -> !server.process.isAlive() || server.isReady());
        if (!server.process.isAlive()) {
            String message = "SKIPPED, PROVES NOTHING: no redis-server: " + REMEDY + server.process.logTail();
            if ("true".equals(System.getenv("CI"))) {
                throw new IllegalStateException(message);
            }
            System.err.println("*** " + message + " ***");
            Assumptions.abort(message);
        }
        return server;
    }

    private boolean isReady() {
        return process.logContains("Ready to accept connections");
    }

    /** Sends a command. */
    List<String> send(String... command) {
        try (RedisRecords connection = new RedisRecords(port)) {
            return connection.send(command);
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }

    /** Makes this server a replica that has everything that the other one has. */
    void replicate(RedisServer primary) {
        send("REPLICAOF", "127.0.0.1", String.valueOf(primary.port));
        eventually(
                "the replica is complete",
                () -> send("INFO", "replication").get(0).contains("master_link_status:up"));
    }

    @Override
    public void close() {
        process.kill9();
    }
}

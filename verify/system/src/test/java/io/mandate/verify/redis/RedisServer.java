package io.mandate.verify.redis;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** A redis-server on a free port. */
final class RedisServer implements AutoCloseable {
    final int port;
    private final StoreProcess process;

    private RedisServer(Path directory) throws IOException {
        port = StoreProcess.freePort();
        Path home = ExternalTool.REDIS.path();
        List<String> command = List.of(
                "env",
                "LD_LIBRARY_PATH=" + home.resolve("usr/lib/x86_64-linux-gnu"),
                home.resolve("usr/bin/redis-server").toString(),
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
        process = StoreProcess.start(
                new ProcessBuilder(command).directory(directory.toFile()), directory.resolve(port + ".log"));
    }

    /** Starts a server, and waits until it is ready. */
    static RedisServer start(Path directory) throws IOException {
        RedisServer server = new RedisServer(directory);
        server.process.await(
                "Redis is ready",
                Eventually.LIMIT,
                () -> server.process.output().contains("Ready to accept connections"));
        return server;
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
    public void close() throws IOException {
        process.close();
    }
}

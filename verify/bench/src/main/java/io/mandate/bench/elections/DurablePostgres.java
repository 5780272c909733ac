package io.mandate.bench.elections;

import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A PostgreSQL server that waits for its disk, as those of the tests do not, and can be restarted. */
final class DurablePostgres implements Closeable {
    private final Path directory;
    private EmbeddedPostgres server;

    DurablePostgres(Path parent) throws IOException {
        directory = Files.createTempDirectory(parent.toAbsolutePath(), "postgres-");
        server = start(directory, 0);
    }

    private static EmbeddedPostgres start(Path directory, int port) throws IOException {
        return Postgres.start(builder -> builder.setPort(port)
                .setDataDirectory(directory)
                .setCleanDataDirectory(false)
                .setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on"));
    }

    String address() {
        return "jdbc:postgresql://127.0.0.1:" + server.getPort() + "/postgres?user=postgres";
    }

    /** After a shutdown in the mode "immediate", or else "fast". */
    void restart(boolean immediate) throws IOException, InterruptedException {
        if (immediate) {
            Path running = directory.resolve("postmaster.pid");
            new ProcessBuilder("kill", "-QUIT", Files.readAllLines(running).get(0))
                    .start()
                    .waitFor();
            Await.until("the end of PostgreSQL", () -> !Files.exists(running));
        }
        server.close();
        server = start(directory, server.getPort());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}

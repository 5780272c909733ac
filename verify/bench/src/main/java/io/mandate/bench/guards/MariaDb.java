package io.mandate.bench.guards;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A server of MariaDB with its defaults, which fsync each commit. */
record MariaDb(StoreProcess server, String url) implements AutoCloseable {
    /** Starts a server with its data in a new directory below {@code parent}. */
    static MariaDb start(Path parent) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(parent.toAbsolutePath(), "mariadb-");
        StoreProcess install = run("usr/bin/mariadb-install-db", directory, "--auth-root-authentication-method=normal");
        if (install.process().waitFor() != 0) {
            throw new IOException("mariadb-install-db has failed: see " + directory.resolve("log"));
        }
        int port = StoreProcess.freePort();
        MariaDb started = new MariaDb(
                run("usr/sbin/mariadbd", directory, "--bind-address=127.0.0.1", "--port=" + port, "--socket=socket"),
                "jdbc:mariadb://127.0.0.1:" + port + "/mysql?user=root&sslMode=disable");
        Runtime.getRuntime().addShutdownHook(new Thread(started::close));
        started.server.await("it answers at " + started.url, Eventually.LIMIT, started::answers);
        return started;
    }

    private static StoreProcess run(String program, Path directory, String... options) throws IOException {
        Path home = ExternalTool.MARIADB.path();
        List<String> command = new ArrayList<>(List.of(
                home.resolve(program).toString(),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--basedir=" + home.resolve("usr"),
                "--lc-messages-dir=" + home.resolve("usr/share/mysql"),
                "--datadir=" + directory.resolve("data"),
                "--tmpdir=" + directory));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .put("LD_LIBRARY_PATH", home.resolve("usr/lib/x86_64-linux-gnu").toString());
        return StoreProcess.start(builder, directory.resolve("log"));
    }

    private boolean answers() {
        try {
            DriverManager.getConnection(url).close();
            return true;
        } catch (SQLException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        server.process().destroyForcibly().onExit().join();
    }
}

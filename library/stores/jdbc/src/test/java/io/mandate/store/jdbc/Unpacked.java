package io.mandate.store.jdbc;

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
import java.util.concurrent.Callable;

/**
 * Programs of a Debian package that is unpacked somewhere or installed. What they start and write ends with this JVM.
 */
final class Unpacked {
    private static final String LIBRARIES = "usr/lib/x86_64-linux-gnu";

    private final Path home;
    private final List<StoreProcess> servers = new ArrayList<>();
    private final Path directory = Files.createTempDirectory("mandate-jdbc");

    Unpacked(ExternalTool server) throws IOException {
        this.home = server.path();
    }

    /** The path of a file of the package. */
    String file(String path) {
        return home.resolve(path).toString();
    }

    String libraries() {
        return file(LIBRARIES);
    }

    /** A directory that is deleted in the end. */
    Path directory() {
        return directory;
    }

    private StoreProcess begin(List<String> command) throws IOException {
        ProcessBuilder process = new ProcessBuilder(command);
        process.environment().put("LD_LIBRARY_PATH", libraries());
        process.environment().merge("PATH", file("usr/bin"), (usual, ours) -> ours + ":" + usual);
        return StoreProcess.start(process, log());
    }

    private Path log() {
        return directory.resolve("log");
    }

    /** What its programs have printed so far. */
    String output() throws IOException {
        return Files.readString(log());
    }

    /** Runs a command to its end. */
    void run(List<String> command) throws IOException, InterruptedException {
        int code = begin(command).process().waitFor();
        if (code != 0) {
            throw new IOException(command.get(0) + " failed with " + code + ": " + output());
        }
    }

    /** Starts a server, and returns when a URL leads to it. */
    void serve(List<String> command, String url) throws IOException {
        StoreProcess server = begin(command);
        servers.add(server);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(server)));
        server.await("it answers at " + url, Eventually.LIMIT, () -> answers(url));
    }

    /** Ends the servers as a crash does. */
    void kill() {
        servers.forEach(server -> server.process().destroyForcibly().onExit().join());
    }

    /** The server keeps its connections meanwhile, and answers nothing. */
    void whileFrozen(Callable<?> meanwhile) throws Exception {
        whileFrozen(servers.get(0).process().pid(), meanwhile);
    }

    static void whileFrozen(long pid, Callable<?> meanwhile) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor();
        try {
            meanwhile.call();
        } finally {
            new ProcessBuilder("sh", "-c", "kill -CONT " + pid).start().waitFor();
        }
    }

    private static boolean answers(String url) {
        try {
            DriverManager.getConnection(url).close();
            return true;
        } catch (SQLException notYet) {
            return false;
        }
    }

    private void end(StoreProcess server) {
        try {
            server.stop();
            new ProcessBuilder("rm", "-rf", directory.toString()).start().waitFor();
        } catch (IOException | InterruptedException left) {
            System.err.println(directory + " is left: " + left);
        }
    }
}

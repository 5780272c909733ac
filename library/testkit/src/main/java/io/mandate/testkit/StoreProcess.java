package io.mandate.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server of the store under test, in a process of its own, which can die and freeze. Its data and its output are in a
 * directory that is deleted when this is closed, unless the caller has chosen the places. Not thread-safe.
 *
 * <pre>{@code
 * int port = StoreProcess.freePort();
 * try (StoreProcess server = StoreProcess.start(directory -> List.of("storeserver", "--data", directory.toString()))) {
 *     server.await("the server answers", Eventually.LIMIT, () -> answers(port));
 *     server.kill();
 *     server.restart();
 * }
 * }</pre>
 */
public final class StoreProcess implements AutoCloseable {
    private static final int FREEZE_LOOKS_MAX = 500;

    private static final PortBlocks PORTS = new PortBlocks();

    /** How to start the server. */
    public interface Command {
        /** The program and its arguments, for data in this directory. Called once. */
        List<String> in(Path directory) throws IOException;
    }

    private final ProcessBuilder builder;
    private final Path log;
    private final @Nullable Path ownDirectory;
    private Process process;

    private StoreProcess(ProcessBuilder builder, Path log, @Nullable Path ownDirectory) throws IOException {
        this.builder = builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        this.log = log;
        this.ownDirectory = ownDirectory;
        this.process = this.builder.start();
    }

    /** Starts a server, and does not wait until it answers. */
    public static StoreProcess start(Command command) throws IOException {
        Path directory = Files.createTempDirectory("mandate-store");
        return new StoreProcess(new ProcessBuilder(command.in(directory)), directory.resolve("log"), directory);
    }

    /**
     * Starts a server that needs an environment or a directory of the caller's choice. Closing deletes none of its
     * files.
     *
     * @param log the file to which the output is appended
     */
    public static StoreProcess start(ProcessBuilder builder, Path log) throws IOException {
        return new StoreProcess(builder, log, null);
    }

    /**
     * A port of the loopback interface on which nothing listens now, and that no other JVM gets from this method. It is
     * returned again only after more than 400 others, so several can be picked before their servers start.
     */
    public static int freePort() throws IOException {
        return PORTS.next();
    }

    /** The file with what the server has printed. */
    public Path log() {
        return log;
    }

    /** Returns what the server has printed so far, as UTF-8. */
    public String output() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the present process, for its id and its exit code. A restart replaces it. */
    public Process process() {
        return process;
    }

    /**
     * Waits until a condition holds, for example that the server answers.
     *
     * @param what the condition in words, for the failure
     * @throws IllegalStateException with the server's output if the server ends first
     * @throws AssertionError as {@link Eventually#eventually(String, Callable)}
     */
    public void await(String what, Duration limit, Callable<Boolean> condition) {
        Eventually.eventually(what, limit, () -> !isAlive() || condition.call(), done -> done);
        if (!isAlive()) {
            throw new IllegalStateException("the server has ended before " + what + ":\n" + output());
        }
    }

    /** Whether the process runs. A test that waits for an answer should look, because a dead server never answers. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the process as {@code kill -9} does, and returns when it has ended. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Asks the process to end, as {@code kill} does, and returns when it has. */
    public void stop() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }

    /** Starts a killed server again, with its data. */
    public void restart() throws IOException {
        process = builder.start();
    }

    /** Stops the process as a frozen machine does: its connections stay open, and nobody answers. */
    public void freeze() throws IOException, InterruptedException {
        signal("-STOP");
        // On a busy machine the other threads go on answering until the one that got the signal has run.
        for (int looks = 0; looks < FREEZE_LOOKS_MAX && process.isAlive() && !isStopped(); looks++) {
            Thread.sleep(10);
        }
    }

    private boolean isStopped() throws IOException {
        Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", String.valueOf(process.pid())).start();
        try (InputStream state = ps.getInputStream()) {
            return new String(state.readAllBytes(), StandardCharsets.US_ASCII).contains("T");
        }
    }

    /** Lets a frozen process go on. */
    public void thaw() throws IOException, InterruptedException {
        signal("-CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        int exitCode = new ProcessBuilder("kill", signal, String.valueOf(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (exitCode != 0) {
            throw new IOException("kill " + signal + " failed with exit code " + exitCode);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            kill();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (ownDirectory == null) {
            return;
        }
        try (Stream<Path> files = Files.walk(ownDirectory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

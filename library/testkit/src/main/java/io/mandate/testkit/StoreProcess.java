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
 * Runs a server of the store under test as a child process, which a test can kill, restart and freeze. Unless the
 * caller chooses other locations, the server's data and output are in a temporary directory that {@link #close}
 * deletes. This class is not thread-safe.
 *
 * <pre>{@code
 * int port = StoreProcess.freePort();
 * try (StoreProcess server = StoreProcess.start(directory -> List.of("storeserver", "--data", directory.toString()))) {
 *     server.await("the server answers", Eventually.LIMIT, () -> answers(port));
 *     server.kill();
 *     server.restart();
 * }
 * }</pre>
 *
 * @apiNote For integrations.
 */
public final class StoreProcess implements AutoCloseable {
    private static final int FREEZE_POLLS_MAX = 500;

    private static final PortBlocks PORTS = new PortBlocks();

    /** Supplies the command line that starts a server. */
    public interface Command {
        /**
         * Returns the program and its arguments, for a server that keeps its data in the given directory. This method
         * is called once; restarts reuse the result.
         */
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

    /** Starts a server in a new temporary directory, without waiting for the server to become ready. */
    public static StoreProcess start(Command command) throws IOException {
        Path directory = Files.createTempDirectory("mandate-store");
        return new StoreProcess(new ProcessBuilder(command.in(directory)), directory.resolve("log"), directory);
    }

    /**
     * Starts a server with the environment and the directory of the caller's process builder. {@link #close} deletes
     * none of this server's files.
     *
     * @param log the file to which standard output and standard error are appended
     */
    public static StoreProcess start(ProcessBuilder builder, Path log) throws IOException {
        return new StoreProcess(builder, log, null);
    }

    /**
     * Returns a free port of the loopback interface, which this method gives to no other JVM. A port is returned again
     * only after more than 400 other ports, so you can pick several ports before their servers start.
     */
    public static int freePort() throws IOException {
        return PORTS.next();
    }

    /** Returns the file that receives the server's standard output and standard error. */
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

    /** Returns the current process, for example to read its id or exit code. A restart replaces the process. */
    public Process process() {
        return process;
    }

    /**
     * Waits until a condition holds, for example until the server answers.
     *
     * @param what a description of the condition, for the failure message
     * @throws IllegalStateException if the server exits first; the message contains the server's output
     * @throws AssertionError if the condition does not hold within {@code limit}, or throws a checked exception
     */
    public void await(String what, Duration limit, Callable<Boolean> condition) {
        Eventually.eventually(what, limit, () -> !isAlive() || condition.call(), done -> done);
        if (!isAlive()) {
            throw new IllegalStateException("the server has ended before " + what + ":\n" + output());
        }
    }

    /**
     * Returns whether the process is running. Check this while you wait for a response, because a dead server never
     * answers.
     */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the process as {@code kill -9} does, and waits until it has exited. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Asks the process to terminate as {@code kill} does, and waits until it has exited. */
    public void stop() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }

    /** Starts a killed or stopped server again, with the same command and data. */
    public void restart() throws IOException {
        process = builder.start();
    }

    /**
     * Freezes the process with SIGSTOP, so that its connections stay open but get no responses. This method needs the
     * commands {@code kill} and {@code ps}.
     */
    public void freeze() throws IOException, InterruptedException {
        signal("-STOP");
        // Wait until the process has stopped. On a busy machine, its other threads go on answering until the thread
        // that got the signal is scheduled.
        for (int polls = 0; polls < FREEZE_POLLS_MAX && process.isAlive() && !isStopped(); polls++) {
            Thread.sleep(10);
        }
    }

    private boolean isStopped() throws IOException {
        Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", String.valueOf(process.pid())).start();
        try (InputStream state = ps.getInputStream()) {
            return new String(state.readAllBytes(), StandardCharsets.US_ASCII).contains("T");
        }
    }

    /** Resumes a frozen process with SIGCONT. */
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

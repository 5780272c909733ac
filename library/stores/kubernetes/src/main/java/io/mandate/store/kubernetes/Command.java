package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs an external program, such as kubectl or a credential plugin, with a time limit, and parses its output as JSON.
 */
final class Command {
    /** The time limit of a program, which may need some seconds to call a cloud service. */
    private static final Duration TIME_MAX = Duration.ofSeconds(30);

    /** The output limit, which suffices for a kubeconfig with some thousand clusters. */
    private static final int OUTPUT_BYTES_MAX = 16 << 20;

    private static final int ERROR_BYTES_MAX = 2_000;

    /**
     * How long to wait for a pipe's end after the program has exited, because a child process, such as a browser, may
     * keep it open.
     */
    private static final long PIPE_MILLIS_MAX = 5_000;

    private Command() {}

    /**
     * Runs a program, waits for it, and returns its output as JSON.
     *
     * @param environment the variables to add to this process' environment
     * @param remedy the advice for the error message if the program cannot be started
     * @throws IllegalStateException if the program does not exist, fails, prints no JSON, or takes longer than 30 s
     */
    static Json run(List<String> command, Map<String, String> environment, String remedy) {
        return run(command, environment, remedy, TIME_MAX);
    }

    static Json run(List<String> command, Map<String, String> environment, String remedy, Duration limit) {
        String program = command.getFirst();
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            try {
                process.getOutputStream().close();
                return parse(program, output(program, process, limit));
            } finally {
                if (process.isAlive()) {
                    List<ProcessHandle> children = process.descendants().toList();
                    process.toHandle().destroyForcibly();
                    children.forEach(ProcessHandle::destroyForcibly);
                }
            }
        } catch (IOException missing) {
            Throwable cause = missing.getCause() == null ? missing : missing.getCause();
            throw new IllegalStateException(
                    program + " cannot be run (" + cause.getMessage() + "): " + remedy, missing);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + program, interrupted);
        }
    }

    private static String output(String program, Process process, Duration limit) throws InterruptedException {
        Pipe output = new Pipe(process.getInputStream(), OUTPUT_BYTES_MAX);
        Pipe errors = new Pipe(process.getErrorStream(), ERROR_BYTES_MAX);
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException(program + " was ended after " + limit.toMillis()
                    + " ms: if it waits for a login, run kubectl in a terminal first. " + errors.soFar());
        }
        if (process.exitValue() != 0) {
            throw new IllegalStateException(
                    program + " has failed with exit code " + process.exitValue() + ": " + errors.all());
        }
        return output.all();
    }

    private static Json parse(String program, String output) {
        try {
            return Json.parse(output);
        } catch (IllegalArgumentException noJson) {
            throw new IllegalStateException(
                    program + " has printed no JSON of at most " + OUTPUT_BYTES_MAX + " bytes: " + noJson.getMessage(),
                    noJson);
        }
    }

    /**
     * Drains one output stream of the program, and keeps its first bytes up to a limit. It reads on a thread of its
     * own, because a program blocks when one of its pipes is full.
     */
    private static final class Pipe {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private final Thread reader;

        Pipe(InputStream stream, int bytesMax) {
            reader = new Thread(() -> read(stream, bytesMax), "mandate-kubernetes-command");
            reader.setDaemon(true);
            reader.start();
        }

        private void read(InputStream stream, int bytesMax) {
            byte[] part = new byte[8_192];
            try (stream) {
                for (int count = stream.read(part); count >= 0; count = stream.read(part)) {
                    kept.write(part, 0, Math.min(count, bytesMax - kept.size()));
                }
            } catch (IOException ended) {
                // Stop reading; the caller uses the output that was read so far.
            }
        }

        String soFar() {
            return kept.toString(StandardCharsets.UTF_8).strip();
        }

        String all() throws InterruptedException {
            reader.join(PIPE_MILLIS_MAX);
            return soFar();
        }
    }
}

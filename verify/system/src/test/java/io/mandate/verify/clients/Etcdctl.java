package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.process.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** etcd's command-line client, run as a process against one cluster. */
final class Etcdctl {
    /** A command that takes longer hangs. */
    private static final Duration HANG = Duration.ofSeconds(60);

    private final Path program;
    private final Path directory;
    private String endpoint;
    private int runs;

    Etcdctl(Path program, ProcessCluster cluster) {
        this.program = program;
        this.directory = cluster.directory();
        this.endpoint = cluster.endpoints().get(0);
    }

    /** The endpoint of commands that do not name one. */
    void useEndpoint(String newEndpoint) {
        endpoint = newEndpoint;
    }

    /** The output of a command, and its exit code; -1 if the test ended it. */
    record Output(String stdout, String stderr, int exitCode) {}

    /** Runs a command to its end. */
    Output run(String stdin, List<String> arguments) {
        Running running = start(stdin, arguments);
        return running.awaitEnd();
    }

    /** Starts a command that does not end by itself. */
    Running start(String stdin, List<String> arguments) {
        runs++;
        Path stdout = directory.resolve("etcdctl-" + runs + ".out");
        Path stderr = directory.resolve("etcdctl-" + runs + ".err");
        List<String> command = new ArrayList<>(List.of(program.toString()));
        if (!arguments.contains("--endpoints")) {
            command.addAll(List.of("--endpoints", endpoint));
        }
        // On a slow machine, commands should take longer, not fail.
        command.addAll(List.of("--command-timeout", "30s", "--dial-timeout", "10s"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(stdout.toFile())
                .redirectError(stderr.toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("ETCDCTL_"));
        builder.environment().put("ETCDCTL_API", "3");
        try {
            Process process = builder.start();
            process.getOutputStream().write(stdin.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().close();
            return new Running(process, String.join(" ", arguments), stdout, stderr);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command, e);
        }
    }

    /** A running command. */
    static final class Running {
        private final Process process;
        private final String display;
        private final Path stdout;
        private final Path stderr;

        private Running(Process process, String display, Path stdout, Path stderr) {
            this.process = process;
            this.display = display;
            this.stdout = stdout;
            this.stderr = stderr;
        }

        Output awaitEnd() {
            try {
                if (!process.waitFor(HANG.toMillis(), TimeUnit.MILLISECONDS)) {
                    process.destroyForcibly();
                    throw new AssertionError("etcdctl " + display + " did not end within " + HANG + ": " + output(-1));
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
            return output(process.exitValue());
        }

        /** Waits until standard output contains this text. */
        void awaitPrinted(String text) {
            try {
                eventually(
                        "etcdctl " + display + " prints '" + text + "', or ends",
                        HANG,
                        () -> output(-1),
                        output -> output.stdout().contains(text) || !process.isAlive());
                assertThat(output(-1).stdout()).as("%s", output(-1)).contains(text);
            } catch (AssertionError notPrinted) {
                process.destroyForcibly();
                throw notPrinted;
            }
        }

        /**
         * Waits for this text, sends SIGTERM, and waits for the end. The exit code depends on the moment, so it is not
         * reported.
         */
        Output endAfter(String text) {
            awaitPrinted(text);
            process.destroy();
            Output ended = awaitEnd();
            return new Output(ended.stdout(), ended.stderr(), -1);
        }

        private Output output(int exitCode) {
            try {
                return new Output(Files.readString(stdout), Files.readString(stderr), exitCode);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

package io.mandate.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The process of a {@link LedgerKeeper}, and the lines that it has printed. Thread-safe. */
public final class CandidateProcess implements Waiting.Participant, AutoCloseable {
    private static final long OUTPUT_SECONDS_MAX = 60;
    private static final int LAST_LINES = 10;

    private final String name;
    private final Process process;
    private final @Nullable Path log;
    private final PrintWriter input;
    private final List<String> output = new ArrayList<>();

    private CandidateProcess(String name, Process process, @Nullable Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
        this.input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread reader = new Thread(this::listen, "output-of-" + name);
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts a command that prints what a {@link LedgerKeeper} prints. It inherits standard error. */
    public static CandidateProcess start(String name, List<String> command) {
        return start(name, command, null);
    }

    /**
     * As above, with standard error in a file.
     *
     * @param log null to inherit standard error
     */
    static CandidateProcess start(String name, List<String> command, @Nullable Path log) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(
                            log == null
                                    ? ProcessBuilder.Redirect.INHERIT
                                    : ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            CandidateProcess candidate = new CandidateProcess(name, process, log);
            Runtime.getRuntime().addShutdownHook(new Thread(candidate::close, "candidate-clean-up"));
            return candidate;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void listen() {
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                synchronized (output) {
                    output.add(line);
                    output.notifyAll();
                }
            }
        } catch (IOException closed) {
            synchronized (output) {
                output.add("closed");
            }
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public String lastLines() {
        synchronized (output) {
            String last = String.join("\n", output.subList(Math.max(0, output.size() - LAST_LINES), output.size()));
            return log == null ? last : last + "\n" + LogTail.of(log);
        }
    }

    public long pid() {
        return process.pid();
    }

    /** How many lines it has printed. Other methods take this number to skip those lines. */
    public int linesSoFar() {
        synchronized (output) {
            return output.size();
        }
    }

    /** The lines that begin with a keyword, without the keyword. */
    public List<String> output(String keyword) {
        synchronized (output) {
            return output.stream()
                    .filter(line -> line.startsWith(keyword + " "))
                    .map(line -> line.substring(keyword.length() + 1))
                    .toList();
        }
    }

    /** The number of lines that begin with a keyword, after the first {@code after} lines. */
    int countSince(int after, String keyword) {
        synchronized (output) {
            return (int) output.stream()
                    .skip(after)
                    .filter(line -> line.startsWith(keyword + " "))
                    .count();
        }
    }

    /** Whether it has reported a new term after the first {@code after} lines. */
    public boolean leadsSince(int after) {
        synchronized (output) {
            return output.stream().skip(after).anyMatch(line -> line.startsWith("leads "));
        }
    }

    /** The first matching line after the first {@code after} lines, if there is one. */
    Optional<String> find(int after, Predicate<String> wanted) {
        synchronized (output) {
            return output.stream().skip(after).filter(wanted).findFirst();
        }
    }

    /** As {@link #find}, and waits for the line. */
    public String await(int after, Predicate<String> wanted) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(OUTPUT_SECONDS_MAX);
        synchronized (output) {
            while (true) {
                Optional<String> found = find(after, wanted);
                if (found.isPresent()) {
                    return found.get();
                }
                long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
                if (leftMillis <= 0) {
                    throw new IllegalStateException(name + " did not print the expected line, but " + output);
                }
                output.wait(leftMillis);
            }
        }
    }

    public void send(String line) {
        input.println(line);
    }

    /** Sends a signal, such as STOP or CONT. */
    public void signal(String signal) throws IOException, InterruptedException {
        int code = new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                .start()
                .waitFor();
        if (code != 0) {
            throw new IOException("kill -" + signal + " " + process.pid() + " ended with " + code);
        }
    }

    /** Sends SIGTERM. */
    public void terminate() {
        process.destroy();
    }

    /** Kills the process, and returns when it has ended or this thread is interrupted. */
    @Override
    public void close() {
        try {
            process.destroyForcibly().waitFor();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

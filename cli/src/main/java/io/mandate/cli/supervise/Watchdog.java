package io.mandate.cli.supervise;

import io.mandate.election.spi.retry.LogText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shell that ends the processes of a command if this process dies first. It notices the death by a pipe, which the
 * kernel closes even if this process is killed. The shell has a session of its own, so it gets neither the terminal's
 * signals nor those that the command sends to its process group. Confined to one thread.
 */
final class Watchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    private final Process process;
    private final Optional<Process> releaser;
    private final OutputStream orders;
    private volatile boolean mayExit;

    private Watchdog(List<Process> pipeline) {
        this.process = pipeline.getFirst();
        this.releaser = pipeline.stream().skip(1).findFirst();
        this.orders = process.getOutputStream();
        process.onExit().thenRun(this::exited);
        releaser.ifPresent(started -> started.onExit().thenAccept(this::releaserExited));
    }

    /**
     * Starts a watchdog, before the command; empty if there is no shell.
     *
     * @param run a text that only the environment of the command's processes contains
     * @param waitMax how long those processes may take to end after the death of this process
     * @param isTied whether the kernel sends the command SIGTERM when this process dies
     */
    static Optional<Watchdog> start(
            LinuxTools tools, String run, Duration waitMax, boolean isTied, Optional<Releaser> releaser) {
        if (tools.shell().isEmpty()) {
            return Optional.empty();
        }
        List<ProcessBuilder> pipeline = new ArrayList<>();
        pipeline.add(shell(
                        tools,
                        script(),
                        "mandate-watchdog",
                        List.of(
                                run,
                                Long.toString(hundredths(waitMax)),
                                isTied ? "tied" : "free",
                                LinuxProcesses.ofHost().showsAll() ? "shown" : "hidden"))
                .redirectError(ProcessBuilder.Redirect.INHERIT));
        releaser.ifPresent(wanted -> {
            // Make the releaser ignore signals: systemd sends SIGTERM to all remaining processes of a service whose
            // main process has died.
            ProcessBuilder builder =
                    shell(tools, "trap '' HUP INT TERM; exec \"$@\"", "mandate-releaser", wanted.command());
            builder.environment().putAll(wanted.environment());
            pipeline.add(builder.redirectError(ProcessBuilder.Redirect.DISCARD));
        });
        pipeline.getLast().redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            return Optional.of(new Watchdog(ProcessBuilder.startPipeline(pipeline)));
        } catch (IOException unusable) {
            LOG.warn("watchdog-not-started cause=\"{}\"", LogText.escaped(unusable.getMessage()));
            return Optional.empty();
        }
    }

    private static ProcessBuilder shell(LinuxTools tools, String script, String name, List<String> arguments) {
        List<String> words = new ArrayList<>();
        tools.setsid().ifPresent(path -> words.addAll(List.of(path.toString(), "--")));
        words.addAll(List.of(tools.shell().orElseThrow().toString(), "-c", script, name));
        words.addAll(arguments);
        return new ProcessBuilder(words);
    }

    /** Loads the watchdog's script. Its comments are removed, because process listings show the whole script. */
    private static String script() {
        try (InputStream script = Watchdog.class.getResourceAsStream("watchdog.sh")) {
            if (script == null) {
                throw new AssertionError("watchdog.sh is not among the classes");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                    .collect(Collectors.joining("\n"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static long hundredths(Duration time) {
        return Math.max(0, time.toMillis() / 10);
    }

    void started(Process command) {
        order("command " + command.pid());
    }

    /** Tells the watchdog which processes to end: the current result of {@link ProcessTree#followed}. */
    void follow(Map<Long, Long> startTicks) {
        order(startTicks.entrySet().stream()
                .map(process -> " " + process.getKey() + ":" + process.getValue())
                .collect(Collectors.joining("", "follow", "")));
    }

    /** Reports that the command was asked to end, and will be killed after this time. */
    void stopping(Duration left) {
        order("stop " + hundredths(left));
    }

    /** Reports that no process of the command is left. */
    void ended() {
        mayExit = true;
        order("ended");
    }

    private void order(String line) {
        try {
            orders.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            orders.flush();
        } catch (IOException closed) {
            LOG.debug("watchdog-closed order=\"{}\"", line);
        }
    }

    private void exited() {
        if (!mayExit) {
            LOG.warn("watchdog-ended pid={} means=\"if this process is killed its command goes on\"", process.pid());
        }
    }

    private void releaserExited(Process exited) {
        if (!mayExit) {
            LOG.warn(
                    "releaser-ended exit-code={} means=\"if this process is killed its successor waits for the TTL\"",
                    exited.exitValue());
        }
    }

    /** Makes the shell end the command, if {@link #ended} was not called. */
    @Override
    public void close() {
        mayExit = true;
        releaser.ifPresent(Process::destroyForcibly);
        try {
            orders.close();
        } catch (IOException closed) {
            LOG.debug("watchdog-closed pid={}", process.pid());
        }
    }
}

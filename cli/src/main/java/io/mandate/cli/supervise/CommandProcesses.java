package io.mandate.cli.supervise;

import io.mandate.cli.environment.CallerEnvironment;
import io.mandate.cli.exit.SettingException;
import io.mandate.election.spi.retry.LogText;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running command with all the processes that it starts. On Linux they also end when this process is killed: a
 * {@link Watchdog} ends them, and the kernel sends the command's own process SIGTERM, or SIGKILL if there is no
 * watchdog. Confined to one thread, which must live as long as the command, because the kernel sends that signal when
 * the thread ends.
 *
 * <p>The command runs in a session of its own, so its signals to its process group reach neither this process nor the
 * watchdog. If this process has a terminal, the command gets no new session, because it would lose the terminal.
 */
final class CommandProcesses implements AutoCloseable {
    /**
     * The environment variable with the ids of the runs that a process belongs to, innermost last, separated by colons.
     */
    static final String RUN = "MANDATE_RUN";

    private static final int LOGGED_MAX = 100;
    private static final long POLL_MILLIS = 10;
    private static final long KILL_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long after SIGKILL a surviving process is logged as impossible to kill. */
    private static final long KILL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(CommandProcesses.class);

    private final Process process;
    private final ProcessTree tree;
    private final Optional<Watchdog> watchdog;
    private Map<Long, Long> told = Map.of();
    private boolean ended;

    private CommandProcesses(Process process, ProcessTree tree, Optional<Watchdog> watchdog) {
        this.process = process;
        this.tree = tree;
        this.watchdog = watchdog;
    }

    /**
     * Starts a command.
     *
     * @param orphansTimeout how long its processes may take to end if this process is killed
     * @throws SettingException if it cannot be started
     */
    static CommandProcesses start(
            List<String> command,
            Map<String, String> environment,
            Duration orphansTimeout,
            Optional<Releaser> releaser) {
        LinuxTools tools = LinuxTools.on(System.getenv().getOrDefault("PATH", ""));
        String run = UUID.randomUUID().toString();
        boolean inSession = tools.setsid().isPresent() && !hasTerminal();
        boolean isTied = tools.setpriv().isPresent();
        Optional<Watchdog> watchdog = Watchdog.start(tools, run, orphansTimeout, isTied, releaser);
        String signal = watchdog.isPresent() ? "TERM" : "KILL";
        ProcessBuilder builder = new ProcessBuilder(tools.start(command, signal, inSession)).inheritIO();
        CallerEnvironment.restore(builder);
        builder.environment().putAll(environment);
        // Append the id, so that the processes of a nested run are ended when either run ends.
        builder.environment().merge(RUN, run, (outer, inner) -> outer + ":" + inner);
        try {
            Process process = builder.start();
            watchdog.ifPresent(started -> started.started(process));
            return new CommandProcesses(process, ProcessTree.of(process, run), watchdog);
        } catch (IOException missing) {
            watchdog.ifPresent(Watchdog::ended);
            watchdog.ifPresent(Watchdog::close);
            throw new SettingException("the command cannot be started: " + missing.getMessage());
        }
    }

    /** Whether this process has a controlling terminal; true if that cannot be determined. */
    private static boolean hasTerminal() {
        return LinuxProcesses.ofHost()
                .status(ProcessHandle.current().pid())
                .map(ProcessStatus::hasTerminal)
                .orElse(true);
    }

    /** The command's own process, which may end before the processes that it started. */
    Process command() {
        return process;
    }

    /**
     * Looks for new processes, tells the watchdog, and returns those that may still run. Some processes can be
     * recognised only by their parent, so they must be found before the parent ends.
     */
    Set<Long> follow() {
        Set<Long> running = tree.running();
        Map<Long, Long> followed = tree.followed();
        if (!followed.equals(told)) {
            told = followed;
            watchdog.ifPresent(shell -> shell.follow(followed));
        }
        return running;
    }

    /**
     * Returns when all processes have ended: sends SIGTERM, and SIGKILL when the time is over.
     *
     * @param leftNanos the remaining time; it may change and is read repeatedly
     */
    void end(LongSupplier leftNanos) throws InterruptedException {
        Set<Long> running = follow();
        if (!running.isEmpty()) {
            watchdog.ifPresent(shell -> shell.stopping(Duration.ofNanos(Math.max(0, leftNanos.getAsLong()))));
        }
        // Signal in rounds. A process that is started during the shutdown may be cleaning up for its parent, so it gets
        // SIGTERM only after the processes of the previous round have ended.
        while (!running.isEmpty() && leftNanos.getAsLong() > 0) {
            running.forEach(id -> tree.signal(id, false));
            running = await(running, leftNanos);
        }
        kill(running);
        process.waitFor();
        leave();
    }

    /** Stops supervising, so that the processes which still run outlive this one. */
    void leave() {
        ended = true;
        watchdog.ifPresent(Watchdog::ended);
    }

    /** Logs each process that the command has left behind, and that is about to be ended. */
    void logLeftBehind() {
        List<Long> left = follow().stream().sorted().toList();
        left.stream()
                .limit(LOGGED_MAX)
                .forEach(id -> LOG.warn(
                        "ending-process-left-behind pid={} program={} of={} remedy=\"{}\"",
                        id,
                        LogText.word(ProcessHandle.of(id)
                                .flatMap(each -> each.info().command())
                                .orElse("unknown")),
                        left.size(),
                        "keep it in the command's foreground; under a lock that is within no run, give"
                                + " --leave-running"));
    }

    private void kill(Set<Long> known) throws InterruptedException {
        if (!known.isEmpty()) {
            LOG.warn("killing-command pid={} processes={}", process.pid(), known);
        }
        long startNanos = System.nanoTime();
        boolean reported = false;
        Set<Long> running = known;
        while (!running.isEmpty()) {
            if (!reported && System.nanoTime() - startNanos > KILL_NANOS_MAX) {
                reported = true;
                LOG.error(
                        "command-cannot-be-killed processes={} means=\"the election is not released before they end\"",
                        running);
            }
            running.forEach(id -> tree.signal(id, true));
            long againNanos = System.nanoTime() + KILL_AGAIN_NANOS;
            running = await(running, () -> againNanos - System.nanoTime());
        }
    }

    /** Waits until these processes have ended or the time is over, and returns all that run then. */
    private Set<Long> await(Set<Long> processes, LongSupplier leftNanos) throws InterruptedException {
        Set<Long> running = follow();
        while (!Collections.disjoint(running, processes) && leftNanos.getAsLong() > 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            running = follow();
        }
        return running;
    }

    /** Kills the processes that are still running. */
    @Override
    public void close() {
        if (!ended) {
            follow().forEach(id -> tree.signal(id, true));
        }
        watchdog.ifPresent(Watchdog::close);
    }
}

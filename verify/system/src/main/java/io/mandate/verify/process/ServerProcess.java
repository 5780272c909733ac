package io.mandate.verify.process;

import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A {@link StoreProcess} that is never restarted, with what the system tests need beyond it: waits with deadlines, and
 * the kernel's figures about the process. Thread-safe.
 *
 * <p>Signals are sent to this process' own id. A shutdown hook kills the processes that still run when the JVM ends,
 * and no others.
 */
public final class ServerProcess implements AutoCloseable {
    /** Both servers print this text, somewhere in a line, when they are ready. */
    public static final String READY_LINE = "ready to serve client requests";

    private static final int TAIL_LINES = 40;
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration KILL_DEADLINE = Duration.ofSeconds(10);
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(10);

    /** USER_HZ: the unit of /proc/PID/stat, 100 on every Linux that Java runs on. */
    private static final double CLOCK_TICKS_PER_SECOND = 100.0;

    private static final Set<ServerProcess> LIVE = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ServerProcess::killAllOfThisJvm, "server-process-reaper"));
    }

    private final String name;
    private final Process process;
    private final StoreProcess launched;

    private ServerProcess(String name, StoreProcess launched) {
        this.name = name;
        this.launched = launched;
        this.process = launched.process();
    }

    /**
     * Starts a process whose output goes to {@code logFile}.
     *
     * @param name used in messages only
     * @throws UncheckedIOException if the program cannot be run
     */
    public static ServerProcess start(String name, List<String> command, Path workingDirectory, Path logFile) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(workingDirectory.toFile());
        // Both servers read flags from such variables; a test must set all flags itself. The build chooses the JVM's.
        builder.environment().keySet().removeIf(key -> key.matches("(ETCD_|MANDATE_(?!JAVA_OPTS$)).*"));
        try {
            Files.write(logFile, new byte[0]);
            ServerProcess started = new ServerProcess(name, StoreProcess.start(builder, logFile));
            started.process.getOutputStream().close();
            LIVE.add(started);
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + " by " + command.get(0), e);
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public Path logFile() {
        return launched.log();
    }

    /** Whether the process has printed the ready line. */
    public boolean saysReady() {
        return logContains(READY_LINE);
    }

    /** Whether the log contains this text. */
    public boolean logContains(String text) {
        return log().contains(text);
    }

    /**
     * Waits for the ready line.
     *
     * @throws IllegalStateException with the last lines of the log if the process ends first or the timeout passes
     */
    public void awaitReadyLine(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!saysReady()) {
            if (!process.isAlive() && !saysReady()) {
                throw new IllegalStateException(
                        name + " ended with code " + process.exitValue() + " before it was ready" + logTail());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(name + " was not ready within " + timeout + logTail());
            }
            Pause.of(POLL);
        }
    }

    /** Sends SIGKILL, and returns when the process has ended. No effect on a process that has ended. */
    public void kill9() {
        process.destroyForcibly();
        awaitExit(KILL_DEADLINE);
    }

    /** Sends SIGTERM, and returns at once. */
    public void terminate() {
        process.destroy();
    }

    /**
     * Sends SIGSTOP, and returns when the process has stopped. It keeps its sockets, and continues after
     * {@link #resume()}.
     */
    public void suspend() {
        signal(true);
        long deadlineNanos = System.nanoTime() + STOP_DEADLINE.toNanos();
        while (!isStopped()) {
            if (!process.isAlive() || System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(name + " is not stopped, alive: " + process.isAlive() + logTail());
            }
            Pause.of(POLL);
        }
    }

    /** The kernel stops each thread when that thread next runs. */
    private boolean isStopped() {
        return threadStates().matches("T+");
    }

    /** Whether a thread waits in the kernel and cannot be interrupted, as it does for a disk. */
    public boolean waitsForDisk() {
        return threadStates().contains("D");
    }

    /** The kernel's letter for each thread; empty if a thread has ended meanwhile. */
    private String threadStates() {
        StringBuilder states = new StringBuilder();
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid()), "task"))) {
            for (Path thread : threads.toList()) {
                String status = Files.readString(thread.resolve("stat"));
                states.append(status.charAt(status.lastIndexOf(')') + 2));
            }
            return states.toString();
        } catch (IOException threadEnded) {
            return "";
        }
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal(false);
    }

    /**
     * Waits for the end, and returns the exit code (128 + signal if a signal ended the process).
     *
     * @throws IllegalStateException with the last lines of the log if the timeout passes
     */
    public int awaitExit(Duration timeout) {
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(
                        name + " (pid " + pid() + ") is still running after " + timeout + logTail());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the end of " + name, e);
        }
        LIVE.remove(this);
        return process.exitValue();
    }

    /** Resident memory now, in bytes. */
    public long residentBytes() {
        return status("VmRSS:") * 1024;
    }

    /** The present number of threads, with the JVM's own. */
    public int threads() {
        return Math.toIntExact(status("Threads:"));
    }

    private long status(String field) {
        for (String line : procFile("status").split("\n", -1)) {
            if (line.startsWith(field)) {
                return Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        throw new IllegalStateException(name + " has no " + field + " because it is ending");
    }

    /** CPU time, user and system, since the start, in seconds. */
    public double cpuSeconds() {
        String stat = procFile("stat");
        // The second field is the program's name in parentheses, which can contain blanks.
        // utime and stime are fields 14 and 15.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / CLOCK_TICKS_PER_SECOND;
    }

    /** How often the kernel has switched from one of the live threads to another thread, for whatever reason. */
    public long contextSwitches() {
        long switches = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid()), "task"))) {
            for (Path thread : threads.toList()) {
                switches += contextSwitchesOf(thread);
            }
        } catch (IOException e) {
            throw new IllegalStateException(name + " has ended" + logTail(), e);
        }
        return switches;
    }

    private static long contextSwitchesOf(Path thread) {
        try (Stream<String> status = Files.lines(thread.resolve("status"))) {
            return status.filter(line -> line.contains("ctxt_switches:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .sum();
        } catch (IOException | UncheckedIOException threadEnded) {
            return 0;
        }
    }

    /** Program and arguments, separated by blanks. */
    public String commandLine() {
        return procFile("cmdline").replace('\0', ' ').strip();
    }

    /** The whole log so far. */
    public String log() {
        return launched.output();
    }

    /** The last lines of the log, with a heading, for the message of a failure. */
    public String logTail() {
        List<String> lines = log().lines().toList();
        List<String> tail = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        return "\n--- end of the log of " + name + " ---\n" + String.join("\n", tail) + "\n---";
    }

    @Override
    public void close() {
        kill9();
    }

    private String procFile(String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid()), file));
        } catch (IOException e) {
            throw new IllegalStateException(name + " has ended" + logTail(), e);
        }
    }

    private void signal(boolean stop) {
        if (!process.isAlive()) {
            throw new IllegalStateException(name + " has ended" + logTail());
        }
        try {
            if (stop) {
                launched.freeze();
            } else {
                launched.thaw();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while sending a signal to " + name, e);
        }
    }

    private static void killAllOfThisJvm() {
        LIVE.forEach(server -> server.process.destroyForcibly());
    }
}

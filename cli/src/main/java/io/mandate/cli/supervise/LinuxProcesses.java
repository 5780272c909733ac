package io.mandate.cli.supervise;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the processes of the host from {@code /proc} (proc(5)). A process that is missing there is known to have ended
 * only if {@code /proc} hides no processes. Otherwise this class asks the kernel through the shell's {@code kill},
 * because {@link ProcessHandle} relies on {@code /proc} too. Confined to one thread.
 */
final class LinuxProcesses {
    private static final String PRINT_ENDED =
            "for id; do case $(kill -0 $id 2>&1) in *'No such process'*) echo $id ;; esac; done";

    private final Path proc;
    private final boolean isOwn;
    private final boolean hides;
    private boolean listFailed;

    LinuxProcesses(Path proc) {
        this.proc = proc;
        this.isOwn = text("self/stat").startsWith(ProcessHandle.current().pid() + " ");
        String mounts = text("self/mounts");
        this.hides = !isOwn
                || mounts.isEmpty()
                || mounts.lines().anyMatch(mount -> mount.contains(" /proc ") && mount.contains("hidepid="));
    }

    static LinuxProcesses ofHost() {
        return new LinuxProcesses(Path.of("/proc"));
    }

    /** Whether {@code /proc} is mounted, and has the ids of this process' namespace. */
    boolean isOwn() {
        return isOwn;
    }

    /** Whether {@code /proc} shows the processes of all users. */
    boolean showsAll() {
        return !hides;
    }

    /** Lists the process ids in ascending order, which mostly puts parents before their children. */
    Set<Long> pids() {
        Set<Long> pids = new TreeSet<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            processes.forEach(
                    process -> pids.add(Long.parseLong(process.getFileName().toString())));
            listFailed = false;
        } catch (IOException | DirectoryIteratorException unreadable) {
            listFailed = true;
        }
        return pids;
    }

    /** Returns the status of a process; empty if the process has ended, or cannot be read. */
    Optional<ProcessStatus> status(long pid) {
        return isOwn ? ProcessStatus.parse(text(pid + "/stat")) : Optional.empty();
    }

    /** Returns the raw environment of a process; empty if the process has ended, or belongs to another user. */
    String environment(long pid) {
        return text(pid + "/environ");
    }

    /**
     * Returns those of the given processes and groups (negative ids) that are not known to have ended. It is for ids
     * that have no {@link #status}.
     */
    Set<Long> notEnded(Set<Long> unseen) {
        Set<Long> left = new HashSet<>(unseen);
        left.removeIf(this::isKnownToHaveEnded);
        if (!left.isEmpty()) {
            List<String> ended = shell(PRINT_ENDED, left).lines().toList();
            left.removeIf(id -> ended.contains(id.toString()));
        }
        return left;
    }

    /** Sends SIGTERM or SIGKILL to a process or a group (a negative id) that has no {@link #status}. */
    void signalUnseen(long id, boolean kill) {
        if (!isKnownToHaveEnded(id)) {
            shell(kill ? "kill -KILL $1" : "kill -TERM $1", Set.of(id));
        }
    }

    private boolean isKnownToHaveEnded(long id) {
        return !hides && !listFailed && Files.notExists(proc.resolve(Long.toString(id)));
    }

    /** Runs a shell script with the ids as arguments, and returns its output; empty if it cannot run. */
    private static String shell(String script, Set<Long> ids) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", script, "mandate"));
        ids.forEach(id -> words.add(id.toString()));
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("LC_ALL", "C");
        try (InputStream output = builder.start().getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException failed) {
            return "";
        }
    }

    private String text(String file) {
        try {
            return new String(Files.readAllBytes(proc.resolve(file)), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }
}

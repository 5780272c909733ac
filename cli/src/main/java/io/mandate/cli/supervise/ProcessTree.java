package io.mandate.cli.supervise;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A command's process and all processes started by it, directly or indirectly.
 *
 * <p>A process whose parent has ended is no longer a descendant. On Linux it is still found: by the run's id in the
 * environment that it inherited, or by the session, if the command started one. Only a process that has left the
 * session, has cleared or hides its environment, and has lost its parent is not found. On other systems only the
 * descendants are found, including those of earlier calls. Confined to one thread.
 */
final class ProcessTree {
    private static final Path ALL = Path.of("/proc");

    private final Process root;
    private final String run;
    private final boolean isSession;
    private final boolean isLinux;
    private final long startTicks;
    private final Set<ProcessHandle> descendants = new LinkedHashSet<>();

    /**
     * The tree of a process that has just started.
     *
     * @param run a text that only the environment of these processes contains
     * @param isSession whether the process started a session
     */
    ProcessTree(Process root, String run, boolean isSession) {
        this.root = root;
        this.run = run;
        this.isSession = isSession;
        this.isLinux = LinuxTools.isLinux();
        // If the process has already ended, the processes that it left are searched for among all.
        this.startTicks =
                ProcessStatus.of(root.pid()).map(ProcessStatus::startTicks).orElse(0L);
    }

    /** The processes that run now. */
    List<ProcessHandle> running() {
        if (!isLinux) {
            descendants.add(root.toHandle());
            root.descendants().forEach(descendants::add);
            descendants.removeIf(process -> !process.isAlive());
            return List.copyOf(descendants);
        }
        return pids().stream()
                .map(ProcessHandle::of)
                .flatMap(Optional::stream)
                .filter(this::isRunning)
                .toList();
    }

    /** False also for a process that has ended and that its parent has yet to wait for. */
    boolean isRunning(ProcessHandle process) {
        return process.isAlive()
                && (!isLinux
                        || ProcessStatus.of(process.pid())
                                .map(status -> !status.ended())
                                .orElse(false));
    }

    private Set<Long> pids() {
        Map<Long, ProcessStatus> candidates = candidates();
        Set<Long> tree = new HashSet<>();
        candidates.forEach((pid, status) -> {
            boolean isRoot = pid == root.pid() && root.isAlive();
            if (isRoot || (isSession && status.session() == root.pid()) || hasRun(pid)) {
                tree.add(pid);
            }
        });
        while (addChildren(candidates, tree)) {
            // Repeated until a pass finds no more.
        }
        return tree;
    }

    private static boolean addChildren(Map<Long, ProcessStatus> candidates, Set<Long> tree) {
        boolean found = false;
        for (Map.Entry<Long, ProcessStatus> candidate : candidates.entrySet()) {
            if (tree.contains(candidate.getValue().parent()) && tree.add(candidate.getKey())) {
                found = true;
            }
        }
        return found;
    }

    /** All running processes that are no older than the command. */
    private Map<Long, ProcessStatus> candidates() {
        Map<Long, ProcessStatus> candidates = new HashMap<>();
        for (long pid : allPids()) {
            ProcessStatus.of(pid)
                    .filter(status -> !status.ended() && status.startTicks() >= startTicks)
                    .ifPresent(status -> candidates.put(pid, status));
        }
        candidates.remove(ProcessHandle.current().pid());
        return candidates;
    }

    private static List<Long> allPids() {
        List<Long> pids = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(ALL, "[0-9]*")) {
            processes.forEach(
                    process -> pids.add(Long.parseLong(process.getFileName().toString())));
        } catch (IOException | DirectoryIteratorException unreadable) {
            throw new IllegalStateException(
                    "the processes of a command cannot be found, because /proc cannot be read: mount it", unreadable);
        }
        return pids;
    }

    private boolean hasRun(long pid) {
        try {
            byte[] environment = Files.readAllBytes(ALL.resolve(pid + "/environ"));
            return new String(environment, StandardCharsets.ISO_8859_1).contains(run);
        } catch (IOException anothersOrGone) {
            return false;
        }
    }
}

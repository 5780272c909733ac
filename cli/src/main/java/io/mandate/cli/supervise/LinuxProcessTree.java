package io.mandate.cli.supervise;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The process tree on Linux. A process belongs to the tree if it has the run's id in its environment, or if its parent
 * or its session leader belongs to the tree. Where {@code /proc} hides processes, the negative id of a process group
 * represents the hidden members of that group.
 */
final class LinuxProcessTree implements ProcessTree {
    /**
     * The most times that one poll lists the processes. A listing is repeated if a process ends during it, which on a
     * busy host happens every time.
     */
    private static final int LISTINGS_MAX = 10;

    private final Process root;
    private final String run;
    private final LinuxProcesses processes;
    private final long startTicks;

    /**
     * The start time, by id, of each process of the tree that runs or whose session still has processes. The start time
     * distinguishes a process from a later one with the same id.
     */
    private final Map<Long, Long> followed = new HashMap<>();

    /**
     * The processes that the last poll found outside the tree. They are not read again, so a poll costs little on a
     * large host.
     */
    private final Set<Long> strangers = new HashSet<>();

    /** False if the last poll may have missed a child process, because its parent ended during the listing. */
    private boolean isComplete;

    LinuxProcessTree(Process root, String run, LinuxProcesses processes) {
        this.root = root;
        this.run = run;
        this.processes = processes;
        // If the process has already ended, use 0, so that processes of every age are searched for its children.
        this.startTicks =
                processes.status(root.pid()).map(ProcessStatus::startTicks).orElse(0L);
        followed.put(root.pid(), startTicks);
    }

    @Override
    public Set<Long> running() {
        boolean readsAll = strangers.isEmpty();
        Set<Long> running = poll();
        if (running.isEmpty() && !readsAll) {
            // Read all processes again, because a process of the command may have reused the id of a stranger.
            strangers.clear();
            running = poll();
        }
        while (running.isEmpty() && !isComplete) {
            running = poll();
        }
        return running;
    }

    private Set<Long> poll() {
        Map<Long, ProcessStatus> table = read();
        while (adopt(table)) {
            // Repeated until a pass finds no more.
        }
        Set<Long> running = new TreeSet<>();
        Set<Long> sessions = new HashSet<>();
        table.forEach((pid, status) -> {
            if (!followed.containsKey(pid)) {
                strangers.add(pid);
            } else if (!status.ended()) {
                running.add(pid);
                sessions.add(status.session());
            }
        });
        running.addAll(processes.notEnded(unseen(table)));
        if (root.isAlive()) {
            running.add(root.pid());
        }
        if (isComplete) {
            followed.keySet().removeIf(id -> !running.contains(id) && !running.contains(-id) && !sessions.contains(id));
        }
        return running;
    }

    /** Reads all processes but the strangers, and follows those with the run's id. */
    private Map<Long, ProcessStatus> read() {
        Map<Long, ProcessStatus> table = new HashMap<>();
        Set<Long> tried = new HashSet<>();
        isComplete = false;
        for (int listings = 0; !isComplete && listings < LISTINGS_MAX; listings++) {
            Set<Long> listed = processes.pids();
            strangers.retainAll(listed);
            isComplete = true;
            for (long pid : listed) {
                if (!strangers.contains(pid) && tried.add(pid)) {
                    Optional<ProcessStatus> status = read(pid);
                    status.ifPresent(found -> table.put(pid, found));
                    // A process that has ended since it was listed may have left a child that is not listed.
                    isComplete &= status.isPresent() && !status.get().ended();
                }
            }
        }
        return table;
    }

    private Optional<ProcessStatus> read(long pid) {
        Optional<ProcessStatus> status = processes.status(pid);
        if (status.isEmpty()) {
            return status;
        }
        long ticks = status.get().startTicks();
        if ((pid == root.pid() && root.isAlive()) || followed.getOrDefault(pid, -1L) == ticks) {
            followed.put(pid, ticks);
            return status;
        }
        followed.remove(pid);
        if (ticks < startTicks) {
            return status;
        }
        if (processes.environment(pid).contains(run)) {
            followed.put(pid, ticks);
            return status;
        }
        // Read the status again: the environment is also empty if the process has just ended.
        return processes.status(pid);
    }

    private boolean adopt(Map<Long, ProcessStatus> table) {
        int before = followed.size();
        table.forEach((pid, status) -> {
            if (followed.containsKey(status.parent()) || followed.containsKey(status.session())) {
                followed.put(pid, status.startTicks());
            }
        });
        return followed.size() > before;
    }

    /**
     * Returns the processes of the tree that could not be read. If no process in the session of such a process was read
     * either, its process group is included too, as a negative id.
     */
    private Set<Long> unseen(Map<Long, ProcessStatus> table) {
        Set<Long> sessions = table.values().stream().map(ProcessStatus::session).collect(Collectors.toSet());
        Set<Long> unseen = new HashSet<>();
        for (long id : followed.keySet()) {
            if (!table.containsKey(id)) {
                unseen.add(id);
                if (!sessions.contains(id)) {
                    unseen.add(-id);
                }
            }
        }
        return unseen;
    }

    @Override
    public void signal(long id, boolean kill) {
        Optional<ProcessStatus> status = processes.status(id);
        if (status.isEmpty()) {
            processes.signalUnseen(id, kill);
        } else if (status.get().startTicks() == followed.getOrDefault(id, -1L)) {
            ProcessHandle.of(id).ifPresent(kill ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
        }
    }

    @Override
    public Map<Long, Long> followed() {
        return Map.copyOf(followed);
    }
}

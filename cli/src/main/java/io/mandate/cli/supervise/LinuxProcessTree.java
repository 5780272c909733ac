package io.mandate.cli.supervise;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The tree on Linux. A process belongs to it if it has the run's id in its environment, or if its parent or the leader
 * of its session does. Where {@code /proc} hides processes, the negative id of a process group stands for its hidden
 * members.
 */
final class LinuxProcessTree implements ProcessTree {
    /** How often one poll lists the processes. On a busy host, some process ends during every listing. */
    private static final int LISTINGS_MAX = 10;

    private final Process root;
    private final String run;
    private final LinuxProcesses processes;
    private final long startTicks;

    /** The start of each process that runs or whose session goes on. It tells a process from a later one of its id. */
    private final Map<Long, Long> followed = new HashMap<>();

    /** The other processes of the last poll. They are not read again, so a poll costs little on a large host. */
    private final Set<Long> strangers = new HashSet<>();

    /** Whether the last poll cannot have missed the child of a process that ended meanwhile. */
    private boolean isComplete;

    LinuxProcessTree(Process root, String run, LinuxProcesses processes) {
        this.root = root;
        this.run = run;
        this.processes = processes;
        // If the process has already ended, the processes that it left are searched for among all.
        this.startTicks =
                processes.status(root.pid()).map(ProcessStatus::startTicks).orElse(0L);
        followed.put(root.pid(), startTicks);
    }

    @Override
    public Set<Long> running() {
        boolean readsAll = strangers.isEmpty();
        Set<Long> running = poll();
        if (running.isEmpty() && !readsAll) {
            // A process of the command may have got the id of a stranger.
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
        // The environment is also empty if the process has just ended, which its status shows now.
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

    /** The followed processes that could not be read, and their groups if nothing was read of their sessions. */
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

package io.mandate.cli.supervise;

import java.util.Map;
import java.util.Set;

/**
 * A command's process and all processes started by it, directly or indirectly. A process that has been found once is
 * followed until it ends, also when it has lost its parent. Confined to one thread.
 */
interface ProcessTree {
    /**
     * The tree of a process that has just started.
     *
     * @param run a text that only the environment of these processes contains
     */
    static ProcessTree of(Process root, String run) {
        return LinuxTools.isLinux() ? new LinuxProcessTree(root, run, LinuxProcesses.ofHost()) : new Descendants(root);
    }

    /** Looks for new processes, and returns the ids of all that are not known to have ended. */
    Set<Long> running();

    /** Sends SIGTERM or SIGKILL to one of {@link #running}. */
    void signal(long id, boolean kill);

    /** What a {@link Watchdog} must follow: the ids of processes and sessions, with their start in ticks. */
    Map<Long, Long> followed();
}

package io.mandate.server.raft.snapshot;


/**
 * When the next snapshot of a group is due: after a number of commands, and not before the log has grown by half of the
 * latest snapshot. Otherwise a node with much data would write all of it again and again, and clients would wait for
 * its disk. Confined to the loop.
 */
final class SnapshotInterval {
    private static final double GROWTH = 0.5;

    private final long commandsMin;
    private long commands;
    private long logBytes;
    private long savedBytes;

    SnapshotInterval(long commandsMin) {
        this.commandsMin = commandsMin;
    }

    /** Counts commands that were applied, and the bytes of their entries. */
    void applied(int appliedCommands, long entryBytes) {
        commands += appliedCommands;
        logBytes += entryBytes;
    }

    boolean isOver() {
        return commands >= commandsMin && logBytes >= GROWTH * savedBytes;
    }

    /** What is applied from now on is not in the latest snapshot. */
    void restart() {
        commands = 0;
        logBytes = 0;
    }

    /** @param bytes the size of the latest snapshot */
    void saved(long bytes) {
        savedBytes = bytes;
    }
}

package io.mandate.server.raft.snapshot;

/**
 * When the next snapshot of a group is due: after a number of commands or of bytes, and not before the log has grown by
 * half of the latest snapshot. Otherwise a node with much data would write all of it again and again, and clients would
 * wait for its disk. Confined to the loop.
 */
final class SnapshotInterval {
    private static final double GROWTH = 0.5;

    /**
     * The log growth that makes a snapshot due regardless of the number of commands. It is the size of a log segment,
     * because a snapshot after fewer bytes would free no file.
     */
    static final long BYTES_MIN = 64 << 20;

    private final long commandsMin;
    private final long entriesMax;
    private long entries;
    private long commands;
    private long logBytes;
    private long savedBytes;

    /**
     * @param entriesMax the number of entries after which a snapshot is due in any case, because the index of the log
     *     is in memory
     */
    SnapshotInterval(long commandsMin, long entriesMax) {
        this.entriesMax = entriesMax;
        this.commandsMin = commandsMin;
    }

    /** Counts entries that were applied, with their commands and bytes. */
    void applied(long appliedEntries, int appliedCommands, long entryBytes) {
        entries += appliedEntries;
        commands += appliedCommands;
        logBytes += entryBytes;
    }

    boolean isOver() {
        return entries >= entriesMax
                || ((commands >= commandsMin || logBytes >= BYTES_MIN) && logBytes >= GROWTH * savedBytes);
    }

    /** Resets the counters, because a new snapshot covers everything that was applied so far. */
    void restart() {
        entries = 0;
        commands = 0;
        logBytes = 0;
    }

    /** @param bytes the size of the latest snapshot */
    void saved(long bytes) {
        savedBytes = bytes;
    }
}

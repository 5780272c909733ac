package io.mandate.raft;

/**
 * The settings of a group, the same on all members.
 *
 * @param electionTimeoutNanos how long a follower waits for its leader before it campaigns; each wait is longer by a
 *     random part, up to twice this time (Raft thesis §3.4)
 * @param heartbeatNanos the interval of a leader's heartbeats
 * @param candidateOffset determines which member campaigns first when there is known to be no leader. It is the group's
 *     number, so that the groups of a dead node get different leaders
 * @param messageBytesMax the maximum bytes of entries in one message; a larger entry is sent alone
 * @param inFlightBytesMax the maximum bytes of entries that are sent to a member and not yet acknowledged
 * @param memoryBytesMax the maximum bytes of recent entries in memory, which uncommitted entries may exceed; older
 *     entries are read from the log
 * @param uncommittedBytesMax the maximum bytes of a leader's uncommitted entries; further proposals are refused
 */
public record RaftOptions(
        long electionTimeoutNanos,
        long heartbeatNanos,
        int candidateOffset,
        int messageBytesMax,
        long inFlightBytesMax,
        long memoryBytesMax,
        long uncommittedBytesMax) {

    /** The least number of heartbeats in an election timeout: a late one must not start an election. */
    private static final int HEARTBEATS_MIN = 3;

    private static final int MESSAGE_BYTES = 1 << 20;
    private static final long IN_FLIGHT_BYTES = 16 << 20;
    private static final long MEMORY_BYTES = 4 << 20;
    private static final long UNCOMMITTED_BYTES = 64 << 20;

    public RaftOptions {
        if (heartbeatNanos <= 0 || electionTimeoutNanos / HEARTBEATS_MIN < heartbeatNanos) {
            throw new IllegalArgumentException("an election timeout of " + electionTimeoutNanos
                    + " ns must be at least " + HEARTBEATS_MIN + " heartbeat intervals of " + heartbeatNanos + " ns");
        }
        requirePositive("message", messageBytesMax);
        requirePositive("in-flight", inFlightBytesMax);
        requirePositive("memory", memoryBytesMax);
        requirePositive("uncommitted", uncommittedBytesMax);
    }

    private static void requirePositive(String name, long bytes) {
        if (bytes <= 0) {
            throw new IllegalArgumentException("the " + name + " limit of " + bytes + " bytes must be positive");
        }
    }

    /**
     * Returns these options with their size limits lowered to fit a member's memory.
     *
     * @param entryBytesMax the memory for the group's entries
     * @param unsentBytesMax the size of the outbound buffer for one member; messages beyond it are lost
     */
    public RaftOptions within(long entryBytesMax, long unsentBytesMax) {
        long half = Math.max(1, entryBytesMax / 2);
        return new RaftOptions(
                electionTimeoutNanos,
                heartbeatNanos,
                candidateOffset,
                messageBytesMax,
                Math.min(inFlightBytesMax, Math.max(1, unsentBytesMax / 2)),
                Math.min(memoryBytesMax, half),
                Math.min(uncommittedBytesMax, half));
    }

    /** Options with the default limits of sizes. */
    public static RaftOptions of(long electionTimeoutNanos, long heartbeatNanos, int candidateOffset) {
        return new RaftOptions(
                electionTimeoutNanos,
                heartbeatNanos,
                candidateOffset,
                MESSAGE_BYTES,
                IN_FLIGHT_BYTES,
                MEMORY_BYTES,
                UNCOMMITTED_BYTES);
    }
}

package io.mandate.server.raft;

/**
 * The settings of a node's Raft groups, which must be the same on every node.
 *
 * @param groups the number of Raft groups, from 1 to {@value #GROUPS_MAX}. Each group is a separate keyspace with its
 *     own leader. The number cannot be changed after the cluster is bootstrapped
 * @param heartbeatMillis the interval between a leader's heartbeats, at least 10 ms
 * @param electionTimeoutMillis how long a follower waits for a heartbeat before it starts an election, from three
 *     heartbeat intervals to 50 s
 * @param snapshotCount the number of small commands between two snapshots of a group
 * @param requestBytesMax the maximum size of an encoded request, from 1 KiB to 32 MiB
 * @apiNote For applications.
 */
public record RaftSettings(
        int groups, long heartbeatMillis, long electionTimeoutMillis, long snapshotCount, int requestBytesMax) {

    /** The maximum number of groups. Each group costs every node memory and heartbeats, even while it is idle. */
    public static final int GROUPS_MAX = 64;

    /** The lower bound of {@code requestBytesMax}. */
    public static final int REQUEST_BYTES_LEAST = 1024;

    /** The upper bound of {@code requestBytesMax}: a request must fit into one message between nodes, with a margin. */
    public static final int REQUEST_BYTES_LIMIT = 32 << 20;

    /**
     * The maximum size of a write, regardless of {@code requestBytesMax}. A record of the Raft log holds at most 16
     * MiB, including its headers.
     */
    public static final int WRITE_BYTES_LIMIT = (16 << 20) - (1 << 10);

    /** The shortest allowed heartbeat interval, in milliseconds. */
    public static final long HEARTBEAT_MILLIS_MIN = 10;

    /**
     * The minimum number of heartbeat intervals in an election timeout, so that one late heartbeat does not start an
     * election.
     */
    public static final int HEARTBEATS_MIN = 3;

    /** The longest allowed election timeout, in milliseconds. */
    public static final long ELECTION_TIMEOUT_MILLIS_MAX = 50_000;

    /** etcd's request timeout: this base, plus twice the election timeout. */
    private static final long REQUEST_MILLIS_BASE = 5_000;

    /**
     * The defaults: one group, a heartbeat every 250 ms, an election timeout of 1 s, a snapshot every 100,000 commands,
     * and requests of up to 1.5 MiB.
     *
     * <p>The election timeout tolerates a node that waits half a second for a CPU on a busy machine. A crashed process
     * is detected sooner, by its closed connections.
     */
    public static final RaftSettings DEFAULT =
            new RaftSettings(1, defaultHeartbeatMillis(1_000), 1_000, 100_000, 3 << 19);

    /**
     * Creates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public RaftSettings {
        requireAtLeast("number of groups", groups, 1);
        if (groups > GROUPS_MAX) {
            throw new IllegalArgumentException("number of groups " + groups + " is above " + GROUPS_MAX
                    + ": each one costs every node memory and heartbeats, even while it is idle");
        }
        requireAtLeast("heartbeat interval (ms)", heartbeatMillis, HEARTBEAT_MILLIS_MIN);
        if (electionTimeoutMillis / HEARTBEATS_MIN < heartbeatMillis
                || electionTimeoutMillis > ELECTION_TIMEOUT_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "election timeout " + electionTimeoutMillis + " ms must be at least 3 heartbeat intervals (of "
                            + heartbeatMillis + " ms) and at most " + ELECTION_TIMEOUT_MILLIS_MAX + " ms");
        }
        requireAtLeast("snapshot count", snapshotCount, 1);
        requireAtLeast("request size limit (bytes)", requestBytesMax, REQUEST_BYTES_LEAST);
        if (requestBytesMax > REQUEST_BYTES_LIMIT) {
            throw new IllegalArgumentException("request size limit (bytes) " + requestBytesMax + " is above "
                    + REQUEST_BYTES_LIMIT + ": a request must fit into one message between nodes");
        }
    }

    private static void requireAtLeast(String name, long value, long bound) {
        if (value < bound) {
            throw new IllegalArgumentException(name + " " + value + " is below " + bound);
        }
    }

    /** Returns the default settings with the given number of groups. */
    public static RaftSettings ofGroups(int groups) {
        return new RaftSettings(
                groups,
                DEFAULT.heartbeatMillis,
                DEFAULT.electionTimeoutMillis,
                DEFAULT.snapshotCount,
                DEFAULT.requestBytesMax);
    }

    /**
     * Returns the default heartbeat interval for an election timeout, which is a quarter of the timeout and at least 10
     * ms. More frequent heartbeats would add load to idle nodes without detecting failures sooner, because a silent
     * host or network is detected only after the election timeout.
     */
    public static long defaultHeartbeatMillis(long electionTimeoutMillis) {
        return Math.max(HEARTBEAT_MILLIS_MIN, electionTimeoutMillis / 4);
    }

    /**
     * Returns the maximum size of an encoded write, which is the smaller of {@code requestBytesMax} and
     * {@link #WRITE_BYTES_LIMIT}.
     */
    public int writeBytesMax() {
        return Math.min(requestBytesMax, WRITE_BYTES_LIMIT);
    }

    /**
     * Returns the time after which a node fails a request with TIMED_OUT or NO_LEADER, which is 5 s plus twice the
     * election timeout.
     */
    public long requestTimeoutMillis() {
        return REQUEST_MILLIS_BASE + 2 * electionTimeoutMillis;
    }
}

package io.mandate.raft;

/** A member that follows a leader, or waits for one. */
final class Follower implements Role {
    private final long leader;
    private long timeoutNanos;
    private long heardNanos;
    private long verifiedIndex;
    private long round;

    /** @param timeoutNanos how long it waits for a message of the leader before it campaigns */
    Follower(long leader, long timeoutNanos, long nowNanos) {
        this.leader = leader;
        this.timeoutNanos = timeoutNanos;
        this.heardNanos = nowNanos;
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public long dueNanos() {
        return heardNanos + timeoutNanos;
    }

    @Override
    public void postpone(long nanos) {
        timeoutNanos += leader == HardState.NOBODY ? nanos : 0;
    }

    void heard(long nowNanos) {
        heardNanos = nowNanos;
    }

    /** Whether the leader was heard so recently that no other one can be needed (§4.2.3). */
    boolean hears(long electionTimeoutNanos, long nowNanos) {
        return leader != HardState.NOBODY && nowNanos - heardNanos < electionTimeoutNanos;
    }

    /** The log is equal to the leader's up to this index. */
    void verified(long index) {
        verifiedIndex = Math.max(verifiedIndex, index);
    }

    long verifiedIndex() {
        return verifiedIndex;
    }

    /** Returns whether a request belongs to a later read round than all before. */
    boolean joins(long requestedRound) {
        boolean later = requestedRound > round;
        round = Math.max(round, requestedRound);
        return later;
    }
}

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

    /**
     * Whether the leader was heard within the last election timeout, in which case other candidates are not supported
     * (§4.2.3).
     */
    boolean hears(long electionTimeoutNanos, long nowNanos) {
        return leader != HardState.NOBODY && nowNanos - heardNanos < electionTimeoutNanos;
    }

    /** Records that this member's log matches the leader's up to an index. */
    void verified(long index) {
        verifiedIndex = Math.max(verifiedIndex, index);
    }

    long verifiedIndex() {
        return verifiedIndex;
    }

    /** Records the read round of a leader's request, and returns whether it is later than all rounds seen before. */
    boolean joins(long requestedRound) {
        boolean later = requestedRound > round;
        round = Math.max(round, requestedRound);
        return later;
    }
}

package io.mandate.verify.simulation.raft;

/** What a member has applied: the index, and a hash of all commands in their order. */
record StateMachine(long index, long hash) {
    StateMachine() {
        this(0, 0);
    }

    StateMachine apply(long appliedIndex, long value) {
        return new StateMachine(appliedIndex, (hash + value) * 0x9E3779B97F4A7C15L + appliedIndex);
    }
}

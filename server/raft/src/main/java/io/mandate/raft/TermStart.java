package io.mandate.raft;

/**
 * The first entry of each leader. When it is committed, so is everything before it, and the leader knows what has been
 * committed (Raft thesis §6.4).
 */
public enum TermStart implements Content {
    INSTANCE;

    @Override
    public int bytes() {
        return 0;
    }

    @Override
    public String toString() {
        return "term start";
    }
}

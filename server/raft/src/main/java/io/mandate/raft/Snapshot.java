package io.mandate.raft;

/**
 * Where the log begins: the last entry that a snapshot contains, and the configuration as of that entry. The core
 * handles only this description; the caller has the content.
 */
public record Snapshot(Position last, Configuration configuration) {
    /** The start of a group's whole log. */
    public static Snapshot initial(Configuration configuration) {
        return new Snapshot(Position.ZERO, configuration);
    }
}

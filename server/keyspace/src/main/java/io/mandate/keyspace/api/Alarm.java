package io.mandate.keyspace.api;

/** An alarm that a member has raised, and that all members obey. */
public record Alarm(long memberId, Kind kind) {

    /** The cause. */
    public enum Kind {
        /** A member has exceeded its space quota: puts and lease grants are refused until the alarm is cleared. */
        NO_SPACE,
        /** Replicas differ, and it is unknown whose data are right: all commands on data and leases are refused. */
        CORRUPT,
        /** The data of a member differ from a majority's data. That member stops, and the others go on. */
        DIVERGED
    }
}

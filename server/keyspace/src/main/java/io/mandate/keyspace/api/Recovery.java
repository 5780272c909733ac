package io.mandate.keyspace.api;

/**
 * What a keyspace from a backup does before it serves. The lost store has gone on after the backup, and has given out
 * revisions, and so fencing tokens, that the backup does not know.
 *
 * @param bump how much the revision grows: 0 to {@link #BUMP_MAX}, or {@link #BY_CLOCK}
 * @param markCompacted whether history is compacted at the new revision, so that watchers of the lost store read again
 * @param keepLeases whether leases and their keys stay. Candidates then keep their tokens of before
 */
public record Recovery(long bump, boolean markCompacted, boolean keepLeases) implements Command {
    /**
     * The revision becomes the time in microseconds since 1970. No store makes a million revisions a second, so that is
     * above all of the lost store, however often and from whichever backups that was restored itself. It stays below
     * 2^53, which JavaScript can count, until the year 2255.
     */
    public static final long BY_CLOCK = -1;

    /** Leaves room for a thousand such restores. */
    public static final long BUMP_MAX = 1L << 53;

    /** No token that is given out afterwards is smaller than one of the lost store. */
    public static final Recovery SAFE = new Recovery(BY_CLOCK, false, false);

    public Recovery {
        if (bump < BY_CLOCK || bump > BUMP_MAX) {
            throw new IllegalArgumentException("revision bump " + bump + " is not between 0 and " + BUMP_MAX);
        }
    }

    /**
     * As a command it forgets the members and alarms of the lost store, and waits for {@link Command.FinishRecovery}.
     */
    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.beginRecovery(this);
    }
}

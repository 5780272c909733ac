package io.mandate.keyspace.api;

import org.jspecify.annotations.Nullable;

/**
 * The options of a restore from a backup, and the command that begins it. A restored keyspace carries them out before
 * it serves clients. Above all it raises its revision: the lost store went on after the backup, and handed out
 * revisions as fencing tokens, which must not be repeated.
 *
 * @param bump how much the revision grows: 0 to {@link #BUMP_MAX}, or {@link #BY_CLOCK}
 * @param markCompacted whether history is compacted at the new revision, so that watchers of the lost store read again
 * @param keepLeases whether leases and their keys stay. Candidates then keep the tokens that they had in the backup
 * @param origin what is known of the lost store, see {@link #from}. If it is null when the command is applied, release
 *     0.0.2 has restored the directory, and the rules of that release are used
 */
public record RestorePlan(
        long bump,
        boolean markCompacted,
        boolean keepLeases,
        @Nullable Origin origin) implements Command {
    /**
     * The {@code bump} that takes the new revision from the {@link RevisionClock}, instead of adding a fixed amount.
     */
    public static final long BY_CLOCK = -1;

    /** The largest {@code bump}. A revision has room for a thousand restores with this bump before it overflows. */
    public static final long BUMP_MAX = 1L << 53;

    /** The default options, which ensure that no token after the restore is smaller than a token of the lost store. */
    public static final RestorePlan SAFE = new RestorePlan(BY_CLOCK, false, false);

    /** The smallest amount by which a restore of release 0.0.2 raised the revision. */
    private static final long RELEASED_BUMP_MIN = 10_000_000_000L;

    /**
     * What is known of the lost store.
     *
     * @param savedMicros when the backup was saved, since 1970; 0 if that is unknown
     * @param aboveToken the largest token that the lost store has handed out, according to the operator; 0 if the
     *     operator has named none
     */
    public record Origin(long savedMicros, long aboveToken) {
        public Origin {
            if (savedMicros < 0 || aboveToken < 0 || aboveToken > RevisionClock.ABOVE_MAX) {
                throw new IllegalArgumentException("time " + savedMicros + " is negative, or token " + aboveToken
                        + " is not between 0 and " + RevisionClock.ABOVE_MAX);
            }
        }
    }

    public RestorePlan {
        if (bump < BY_CLOCK || bump > BUMP_MAX) {
            throw new IllegalArgumentException("revision bump " + bump + " is not between 0 and " + BUMP_MAX);
        }
    }

    /** Creates a plan without an origin. */
    public RestorePlan(long bump, boolean markCompacted, boolean keepLeases) {
        this(bump, markCompacted, keepLeases, null);
    }

    /** Returns a copy with the largest token that, according to the operator, the lost store has handed out. */
    public RestorePlan above(long token) {
        return new RestorePlan(bump, markCompacted, keepLeases, new Origin(savedMicros(), token));
    }

    /** Returns a copy with the time at which the backup was saved. */
    public RestorePlan from(long savedMicros) {
        return new RestorePlan(bump, markCompacted, keepLeases, new Origin(savedMicros, aboveToken()));
    }

    /** See {@link Origin}. */
    public long savedMicros() {
        return origin == null ? 0 : origin.savedMicros();
    }

    /** See {@link Origin}. */
    public long aboveToken() {
        return origin == null ? 0 : origin.aboveToken();
    }

    /** Whether nothing but the time keeps the new tokens above the lost ones. */
    public boolean reliesOnClock() {
        return origin != null && bump == BY_CLOCK && origin.aboveToken() == 0;
    }

    /**
     * Adjusts this plan for a backup that was taken during an unfinished restore. Other members may have finished that
     * restore, so this one must raise the revision at least as far.
     */
    public RestorePlan after(@Nullable RestorePlan unfinished, long revision) {
        if (origin == null || unfinished == null || unfinished.reliesOnClock()) {
            return this;
        }
        long reached = unfinished.origin == null && unfinished.bump == BY_CLOCK
                ? Math.max(revision, RevisionClock.WIDE)
                : unfinished.target(revision);
        return above(Math.clamp(reached, aboveToken(), RevisionClock.ABOVE_MAX));
    }

    /** Returns the revision that the operator has asked for, by a bump or by naming the largest token. */
    private long target(long revision) {
        return Math.max(aboveToken(), revision + Math.max(bump, 0));
    }

    /**
     * Returns the revision clock for the start of the restore: the backup's clock, with a larger offset if the backup's
     * revision shows that release 0.0.2 has restored the store before. The result does not depend on the current time,
     * so it is equal on all members, whenever they restore.
     */
    public RevisionClock clockAtBegin(RevisionClock clock, long revision) {
        return origin == null ? clock : clock.covering(revision, savedMicros());
    }

    /**
     * The revision clock after a restore that finishes now. If the operator has asked for a revision that the time has
     * not reached, the difference becomes the clock's offset, so that later backups record it.
     */
    public RevisionClock clockAtEnd(RevisionClock clock, long revision, long nowMicros) {
        if (origin == null) {
            return clock;
        }
        return (reliesOnClock() ? clock : clock.above(target(revision), savedMicros(), nowMicros))
                .restoredAt(nowMicros);
    }

    /** The revision from which the keyspace continues if the restore finishes now. */
    public long revisionAtEnd(RevisionClock clock, long revision, long nowMicros) {
        if (bump != BY_CLOCK) {
            return revision + bump;
        }
        return origin == null
                ? Math.max(nowMicros, revision + RELEASED_BUMP_MIN)
                : clockAtEnd(clock, revision, nowMicros).revisionAfterRestore(revision, nowMicros);
    }
}

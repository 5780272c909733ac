package io.mandate.keyspace.api;

/**
 * Maps wall-clock time to a revision that the keyspace cannot have reached by then: 100,000 for each second since 2025,
 * plus an offset called the lead. A restored store continues from this revision, so its fencing tokens are above all
 * that were handed out after the backup, although it does not know them. docs/internals/storage.md has the argument and
 * its assumptions. Times are in microseconds since 1970.
 *
 * @param lead the offset, which never decreases; 0 unless the revision was once raised beyond the value that the time
 *     alone gives
 * @param restoredMicros when the latest restore was finished; 0 if there was none, or if release 0.0.2 made it
 */
public record RevisionClock(long lead, long restoredMicros) {
    public static final RevisionClock INITIAL = new RevisionClock(0, 0);

    /**
     * The clock advances by one revision in this many microseconds. No keyspace may create revisions faster than that,
     * on average since its last restore.
     */
    public static final long MICROS_PER_REVISION = 10;

    /**
     * The smallest revision that counts as wide, because Lua's JSON encoder rounds numbers from here on. Without a lead
     * the clock reaches it in 2056.
     */
    public static final long WIDE = 100_000_000_000_000L;

    /** The largest revision that a keyspace can be asked to exceed. It is far from an overflow. */
    public static final long ABOVE_MAX = 1L << 62;

    /** 2025-01-01T00:00:00Z. */
    private static final long BEGIN_MICROS = 1_735_689_600_000_000L;

    /**
     * The offset of every store that release 0.0.2 has restored. That release set the revision to about the time in
     * microseconds, which stays below this value until 2096. A fixed offset lets all backups of such a store agree
     * without having recorded it. It is below 2^53, the limit of JavaScript's exact integers.
     */
    private static final long WIDE_LEAD = 4_000_000_000_000_000L;

    /** Returns the clock's revision at a time. */
    public long at(long micros) {
        return ticks(micros) + lead;
    }

    private static long ticks(long micros) {
        return (Math.max(micros, BEGIN_MICROS) - BEGIN_MICROS) / MICROS_PER_REVISION;
    }

    /**
     * The revision after a restore or {@code --force-new-cluster}. There is deliberately no minimum jump: repeated
     * jumps would put the store ahead of the clock, and a later restore of an older backup would then repeat revisions.
     */
    public long revisionAfterRestore(long revision, long nowMicros) {
        return Math.max(at(nowMicros), revision + 1);
    }

    /**
     * Returns this clock, with a lead that puts it above the revision if the revision is so large that release 0.0.2
     * must have restored the keyspace.
     */
    public RevisionClock covering(long revision, long micros) {
        return isWide(revision) ? above(revision, micros, micros) : this;
    }

    private boolean isWide(long revision) {
        return revision >= WIDE && lead < WIDE_LEAD;
    }

    /**
     * Returns a clock that is above the given revision now: this clock if it already is, and otherwise a copy with a
     * larger lead.
     *
     * @param sinceMicros the time from which the new clock is above the revision. If this is the time of a backup, each
     *     restore of that backup gets the same lead, and so a later restore gets a larger revision
     */
    public RevisionClock above(long revision, long sinceMicros, long nowMicros) {
        if (revision < at(nowMicros)) {
            return this;
        }
        return new RevisionClock(
                isWide(revision)
                        ? ((revision - ticks(nowMicros)) / WIDE_LEAD + 1) * WIDE_LEAD
                        : revision + 1 - ticks(Math.min(sinceMicros, nowMicros)),
                restoredMicros);
    }

    /** Returns a copy that records the time at which a restore was finished. */
    public RevisionClock restoredAt(long micros) {
        return new RevisionClock(lead, micros);
    }
}

package io.mandate.store.jdbc;

import java.util.UUID;

/**
 * The version of a record for compare-and-set: the value of its version column, plus the PostgreSQL timeline in which
 * it was read. A failover starts a new timeline, so a write that is based on a read from before the failover is
 * refused.
 *
 * <p>The timeline also yields the record's <em>epoch</em>, which keeps fencing tokens increasing after a failover has
 * lost commits. Timelines restart in a new cluster, as after pg_upgrade or logical replication. So the column stores
 * the epoch and the timeline of its write, and the epoch continues from there.
 *
 * @param stored the value of the version column: epoch, timeline and a random part; empty if there is no such record
 * @param timeline the timeline's number in 8 hexadecimal digits, followed by the id of the cluster; empty if the
 *     database has no timelines
 */
record RecordVersion(String stored, String timeline) {
    /** The value that a standby server returns in place of a timeline. */
    static final String STANDBY = "standby";

    private static final int NUMBER_CHARS = 8;

    static RecordVersion parse(String version) {
        int end = version.indexOf('@');
        return end < 0
                ? new RecordVersion(version, "")
                : new RecordVersion(version.substring(0, end), version.substring(end + 1));
    }

    /** See {@link io.mandate.election.store.records.CasStore.VersionedRecord#epoch}; 0 before the first failover. */
    long epoch() {
        if (stored.isEmpty()) {
            return timeline.isEmpty() ? 0 : number(timeline) - 1;
        }
        String[] written = stored.split(":", -1);
        long epoch = Long.parseLong(written[0]);
        if (timeline.isEmpty()) {
            return epoch;
        }
        return cluster(written[1]).equals(cluster(timeline))
                ? epoch + number(timeline) - number(written[1])
                : epoch + number(timeline);
    }

    private static long number(String timeline) {
        return Long.parseLong(timeline.substring(0, NUMBER_CHARS), 16);
    }

    private static String cluster(String timeline) {
        return timeline.isEmpty() ? "" : timeline.substring(NUMBER_CHARS);
    }

    /** Returns the version for the next write. It is unique, even if the record is deleted and created again. */
    RecordVersion next() {
        return new RecordVersion(epoch() + ":" + timeline + ":" + UUID.randomUUID(), timeline);
    }

    @Override
    public String toString() {
        return stored + "@" + timeline;
    }
}

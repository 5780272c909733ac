package io.mandate.election.guard.jdbc;

import io.mandate.election.internal.jdbc.fence.ReadPoint;

/**
 * A point in time before an application read data that it keeps in memory, such as JPA entities.
 * {@code FencedTransaction.enterAfter} uses it to find out whether a guarded write may have made that data stale. This
 * class is for integrations, and is immutable.
 *
 * @apiNote For integrations.
 */
public final class ReadTime {
    final ReadPoint point;

    private ReadTime(ReadPoint point) {
        this.point = point;
    }

    /** Returns the present moment, without accessing a database. Call this method before the first read. */
    public static ReadTime now() {
        return new ReadTime(ReadPoint.now());
    }

    /** Returns the read time for data of unknown age, such as data from a cache or a replica. */
    public static ReadTime unknown() {
        return new ReadTime(ReadPoint.UNKNOWN);
    }

    /**
     * Returns a copy of this read time which also states that all of the data was read in the transaction that will
     * pass the fence.
     */
    public ReadTime withinTransaction() {
        return new ReadTime(point.withinTransaction());
    }

    /** Returns a read time that covers the reads of both this time and the other time. */
    public ReadTime earliest(ReadTime other) {
        return new ReadTime(point.earliest(other.point));
    }
}

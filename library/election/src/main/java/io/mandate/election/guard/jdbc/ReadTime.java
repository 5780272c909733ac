package io.mandate.election.guard.jdbc;

import io.mandate.election.internal.jdbc.fence.ReadPoint;

/**
 * A moment before an application has read data that it keeps, as JPA keeps entities. With it,
 * {@code FencedTransaction.enterAfter} can tell whether that data can lack a guarded write. This class is for
 * integrations, and is immutable.
 *
 * @since 0.1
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

    /** Returns this time for data that was all read in the transaction that will pass the fence. */
    public ReadTime withinTransaction() {
        return new ReadTime(point.withinTransaction());
    }

    /** Returns a read time that covers the reads of both this time and the other time. */
    public ReadTime earliest(ReadTime other) {
        return new ReadTime(point.earliest(other.point));
    }
}

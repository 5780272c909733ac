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

    /** Returns the time for data of any age, such as that from a cache or a replica. */
    public static ReadTime unknown() {
        return new ReadTime(ReadPoint.UNKNOWN);
    }

    /** Returns this time for data that was all read in the transaction that will pass the fence. */
    public ReadTime withinTransaction() {
        return new ReadTime(point.withinTransaction());
    }

    /** Returns the time for the data of both. */
    public ReadTime earliest(ReadTime other) {
        return new ReadTime(point.earliest(other.point));
    }
}

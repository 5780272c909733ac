package io.mandate.election.internal.jdbc.fence.operations;

import io.mandate.election.internal.jdbc.fence.operations.OperationTable.Found;
import io.mandate.election.internal.jdbc.sql.Sql;

/**
 * The condition that selects which recorded {@code once} operations may be deleted: those with a given
 * {@link Retention} that are too old, or are followed by too many newer ones.
 *
 * @param base the {@link Retention#base} that identifies the retention
 * @param numberMax operations up to this sequence number exceed the retained count
 * @param beforeMillis operations recorded before this time exceed the retained age
 */
record Expired(long base, long numberMax, long beforeMillis) {
    /** Returns the condition for the operations that exceed a retention once the next operation is recorded. */
    static Expired of(long base, Retention kept, Found before) {
        return new Expired(base, before.last() + 1 - kept.count(), before.nowMillis() - kept.ageMillis());
    }

    /** Whether an operation was recorded with this retention, which its {@code recorded_millis} value encodes. */
    boolean concerns(long recordedMillis) {
        return recordedMillis >= base && recordedMillis - base < Retention.TIMES;
    }

    /** Whether an operation exceeds the limits of this retention, whichever retention it was recorded with. */
    boolean wouldInclude(long number, long recordedMillis) {
        return number <= numberMax || recordedMillis % Retention.TIMES < beforeMillis;
    }

    boolean includes(long number, long recordedMillis) {
        return concerns(recordedMillis) && wouldInclude(number, recordedMillis);
    }

    /** Returns the test of {@link #includes} as SQL that starts with AND, to append to a WHERE clause. */
    Sql condition() {
        return Sql.of(" AND recorded_millis BETWEEN ? AND ?", base, base + Retention.TIMES - 1)
                .plus(" AND (operation_number <= ? OR recorded_millis < ?)", numberMax, base + beforeMillis);
    }
}

package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.internal.Ticks;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.sql.Recent;

/**
 * Remembers for each resource the last row of its fence that this process knows to be committed, and since when. Every
 * guarded write changes the row. So if a transaction locks the same row, no write has committed in between.
 * Thread-safe.
 */
final class KnownRows {
    /** The limit of remembered resources. At the limit, the entries take about 3 MB. */
    private static final int RESOURCES_MAX = 10_000;

    /**
     * A committed fence row.
     *
     * @param tick the value of {@link Ticks} when the row was noted
     * @param stamps the value of {@link FenceVersion#stampsIssued} before the row was written or read
     */
    private record Known(FenceRow row, long tick, long stamps) {}

    private static final Recent<String, Known> ROWS = new Recent<>(RESOURCES_MAX);

    private KnownRows() {}

    /**
     * Remembers that a fence row is committed.
     *
     * @param place names the resource and its database
     */
    static void note(String place, FenceRow committed, long stampsBefore) {
        ROWS.put(place, new Known(committed, Ticks.next(), stampsBefore));
    }

    /** Returns true only if the row that a term has locked was committed before the given value of {@link Ticks}. */
    static boolean precedes(String place, FenceRow locked, long tick, Term term) {
        Known known = ROWS.get(place);
        return known != null
                && known.tick < tick
                && known.row.equals(locked)
                && !(locked.isOf(term) && FenceVersion.mayHaveRepeatedSince(known.stamps));
    }
}

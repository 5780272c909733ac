package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.internal.Ticks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A point in time before an application's reads, with the PostgreSQL snapshots that this process had seen by then.
 * {@code LaterWrites} uses it to find out whether a guarded write has committed since. Immutable.
 */
public final class ReadPoint {
    /**
     * The limit of remembered tables. At the limit all snapshots are dropped, and tables that are still in use are
     * added again.
     */
    private static final int TABLES_MAX = 64;

    /**
     * The latest snapshot for each fence table. The map is copied on write, so that a read point can keep a reference
     * to it.
     */
    private static volatile Map<String, PostgresSnapshot> latest = Map.of();

    /** The point for reads of unknown age. */
    public static final ReadPoint UNKNOWN = new ReadPoint(Ticks.NEVER, 0, 0, Map.of(), false);

    public final long tick;
    public final long wallMillis;

    /** Whether all reads were made in the transaction that passes the fence. */
    public final boolean isWithinTransaction;

    private final long nanos;
    private final Map<String, PostgresSnapshot> snapshots;

    private ReadPoint(
            long tick,
            long wallMillis,
            long nanos,
            Map<String, PostgresSnapshot> snapshots,
            boolean isWithinTransaction) {
        this.tick = tick;
        this.wallMillis = wallMillis;
        this.nanos = nanos;
        this.snapshots = snapshots;
        this.isWithinTransaction = isWithinTransaction;
    }

    public static ReadPoint now() {
        return new ReadPoint(Ticks.next(), System.currentTimeMillis(), System.nanoTime(), latest, false);
    }

    public ReadPoint withinTransaction() {
        return new ReadPoint(tick, wallMillis, nanos, snapshots, true);
    }

    /** Returns a point that precedes the reads of both points. */
    public ReadPoint earliest(ReadPoint other) {
        ReadPoint first = tick <= other.tick ? this : other;
        boolean areWithin = isWithinTransaction && other.isWithinTransaction;
        return new ReadPoint(first.tick, first.wallMillis, first.nanos, first.snapshots, areWithin);
    }

    public static synchronized void saw(String table, PostgresSnapshot snapshot) {
        Map<String, PostgresSnapshot> next = new HashMap<>(latest.size() < TABLES_MAX ? latest : Map.of());
        next.put(table, snapshot);
        latest = next;
    }

    @Nullable
    public PostgresSnapshot snapshotOf(String table) {
        return snapshots.get(table);
    }

    /**
     * Whether this point is younger than the age by both the monotonic clock and the wall clock. The monotonic clock
     * alone can stop while the machine is suspended.
     */
    public boolean isYoungerThan(Duration age) {
        return System.nanoTime() - nanos < age.toNanos() && System.currentTimeMillis() - wallMillis < age.toMillis();
    }
}

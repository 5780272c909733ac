package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.internal.LockReleases;
import io.mandate.election.internal.Ticks;
import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.fence.PostgresSnapshot;
import io.mandate.election.internal.jdbc.fence.ReadPoint;
import io.mandate.election.internal.jdbc.fence.expiry.FenceExpiry;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides, when a transaction passes a fence, whether the application's earlier reads can lack a guarded write of the
 * resource (invariant E14). The answer is no only if one of these facts proves it:
 *
 * <ul>
 *   <li>The fence had no row, and none can have expired since the reads.
 *   <li>This process knew the fence row to be committed before the reads: see {@link KnownRows}.
 *   <li>On PostgreSQL, the row's writer had committed in a {@link PostgresSnapshot} from before the reads.
 *   <li>The reads came from this transaction's snapshot, so that reading again would find nothing newer.
 * </ul>
 *
 * <p>Each proof rests on an order of events, and not on the time of a write. So a writer that was paused just before
 * its commit counts as later. Confined to the transaction's thread.
 */
final class LaterWrites {
    private record Sighting(FenceRow row, long xmin, PostgresSnapshot snapshot) {}

    private final ReadPoint reads;
    private final FenceTable table;
    private final String place;
    private final long stampsBefore = FenceVersion.stampsIssued();

    /**
     * The fence row as read before the lock, if PostgreSQL has shown that it was committed before the application's
     * reads; otherwise null.
     */
    private @Nullable FenceRow earlier;

    private @Nullable FenceRow written;

    LaterWrites(ReadPoint reads, FenceTable table) throws SQLException {
        this.reads = reads;
        this.table = table;
        this.place = nameOf(table) + " " + table.resource();
    }

    /** Takes a snapshot for the reads that follow. Returns false if the database offers no usable snapshot. */
    static boolean observe(FenceTable table) throws SQLException {
        if (!PostgresServer.has(table) || mayReadFromStandby(table)) {
            return false;
        }
        // If the table has no xmin column, the subquery makes this query fail, instead of a later query in the
        // application's transaction.
        PostgresSnapshot snapshot = Sql.of("SELECT " + PostgresSnapshot.COLUMNS)
                .plus(", (SELECT xmin::text FROM " + table.name() + " WHERE false)")
                .rows(table.connection(), Sql.UNTIMED, row -> PostgresSnapshot.of(row.getString(1), row.getString(2)))
                .get(0);
        ReadPoint.saw(nameOf(table), snapshot);
        return true;
    }

    /**
     * Whether {@link #mayExist} needs the fence row that the transaction replaces. False if the age of the reads is
     * unknown.
     */
    boolean needsRow() {
        return reads.tick != Ticks.NEVER;
    }

    /**
     * Checks on PostgreSQL whether the fence row's writer had committed before the application's reads. Call it before
     * the fence is locked, because this transaction's own write replaces the row's {@code xmin}.
     */
    void beforeLock() throws SQLException {
        PostgresSnapshot then = reads.snapshotOf(nameOf(table));
        if (then == null) {
            return;
        }
        List<Sighting> found = Sql.of("SELECT " + FenceRow.COLUMNS + ", xmin::text, " + PostgresSnapshot.COLUMNS)
                .plus(" FROM " + table.name() + " WHERE resource = ?", table.resource())
                // At SERIALIZABLE, this read would conflict with the writers of other resources.
                .plus(" AND current_setting('transaction_isolation') <> 'serializable'")
                .rows(
                        table.connection(),
                        table.timeout(),
                        row -> new Sighting(
                                FenceRow.of(row),
                                Long.parseLong(row.getString(4)),
                                PostgresSnapshot.of(row.getString(5), row.getString(6))));
        for (Sighting each : found) {
            earlier = then.includes(each.xmin, each.snapshot) ? each.row : null;
        }
    }

    /**
     * Returns false if the reads are known to include every guarded write. Called after the claim has locked the row.
     */
    boolean mayExist(Claim claim, FenceExpiry expiry) throws SQLException {
        Term term = claim.term();
        FenceRow found = claim.readsRow() ? claim.found() : null;
        boolean lacksNone = claim.readsRow()
                && !LockReleases.mayHaveReleasedAfter(reads.tick, term.election())
                && precedesReads(found, term, expiry);
        // Remember the committed row, because a retry finds the same row if this transaction fails.
        if (found != null) {
            KnownRows.note(place, found, stampsBefore);
        }
        written = new FenceRow(term.election(), term.token(), claim.mark().outer.bits());
        return mayReadFromStandby(table) || !(lacksNone || areOfSnapshot());
    }

    /** Adds the fence row that the transaction has written to the {@link KnownRows}. Called after the commit. */
    void committed() {
        if (written != null) {
            KnownRows.note(place, written, stampsBefore);
        }
    }

    private boolean precedesReads(@Nullable FenceRow found, Term term, FenceExpiry expiry) throws SQLException {
        if (found == null || found.token() == 0) {
            return !expiry.mayHaveDeletedSince(reads, table.connection());
        }
        return found.equals(earlier) || KnownRows.precedes(place, found, reads.tick, term);
    }

    private boolean areOfSnapshot() throws SQLException {
        return reads.isWithinTransaction
                && (table.dialect() == Dialect.POSTGRESQL || table.dialect() == Dialect.MYSQL)
                && table.connection().getTransactionIsolation() >= Connection.TRANSACTION_REPEATABLE_READ;
    }

    /**
     * Whether the application's reads may have come from a standby, which can lack a write of any age. That is the case
     * behind Pgpool-II, which sends a transaction's first reads to a standby.
     */
    private static boolean mayReadFromStandby(FenceTable table) throws SQLException {
        return table.dialect() == Dialect.POSTGRESQL
                && PostgresServer.of(table.connection(), table.timeout()).route() != PostgresServer.Route.DIRECT;
    }

    private static String nameOf(FenceTable table) throws SQLException {
        return table.connection().getMetaData().getURL() + " " + table.name();
    }
}

package io.mandate.election.internal.jdbc.fence.mysql;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.FenceLock;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.HolderRow;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Locks a fence on MySQL and MariaDB. The first statement is always an INSERT, which locks a row whether it exists or
 * not. An UPDATE or a locking read of a missing row would lock the gap around it, against other resources too.
 */
public final class MySqlLock implements FenceLock {
    /**
     * The row count that ON DUPLICATE KEY UPDATE reports for a row that it has changed. An inserted or unchanged row
     * counts less.
     */
    private static final int CHANGED = 2;

    /**
     * Null if eviction is off. The guard then writes no {@link HolderRow}, so that no other guard ends this guard's
     * sessions.
     */
    private final @Nullable MySqlEviction eviction;

    private final String holderRow;
    private final boolean acceptsOldSnapshots;

    public MySqlLock(JdbcGuardOptions options, @Nullable MySqlEviction eviction) {
        this.eviction = eviction;
        this.holderRow = HolderRow.name(options.resource());
        this.acceptsOldSnapshots = options.acceptsOldSnapshots();
    }

    @Override
    public @Nullable Claim lock(FenceTable table, Claim given) throws SQLException {
        // If no transaction was open, a mark in the row is a leftover, so replace it. While a mark stays, only its
        // depth changes, so versions would repeat after 16 writes and hide those writes from a SnapshotCheck.
        Claim claim = given.mayHaveSnapshot() ? given : given.asFirst();
        try (FirstWriters.Place place = FirstWriters.await(table, claim.term())) {
            if (lockAndRenew(table, claim)) {
                place.locked(claim);
                return claim;
            }
            FenceRow row = table.read(" FOR UPDATE");
            if (row == null) {
                return null;
            }
            Claim judged = claim.judge(table.resource(), row);
            place.locked(judged);
            if (claim.mayHaveSnapshot() && !acceptsOldSnapshots) {
                SnapshotCheck.requireEarlierTerms(table, claim.term(), row);
            }
            if (judged.takes()) {
                SnapshotCheck.noteHandOver(table, claim.term(), row);
            }
            return table.take(judged) ? judged : null;
        }
    }

    @Override
    public boolean evicts() {
        return eviction != null;
    }

    /**
     * Asks the server whether a transaction is open, and also throws if the server has become read-only, as a former
     * primary does. The query costs a round trip, but checking for an old snapshot instead would itself start a
     * snapshot.
     */
    @Override
    public boolean mayHaveSnapshot(Connection connection) throws SQLException {
        MySqlSession session = MySqlSession.of(connection);
        session.requireWritable();
        return !Objects.equals(session.isInTransaction(), false);
    }

    @Override
    public void beforeTransaction(FenceTable table, Term term) throws SQLException {
        if (eviction != null) {
            eviction.beforeTransaction(table, term);
        }
    }

    /**
     * Removes the mark, and throws if the server has become read-only, as a former primary does. Where possible that
     * check is part of the UPDATE, which saves a round trip.
     */
    @Override
    public boolean unmark(Connection connection, Sql unmarking, Duration timeout) throws SQLException {
        if (!MySqlSession.logsStatements(connection)
                && unmarking.plus(" AND " + MySqlSession.IS_WRITABLE).write(connection, timeout) > 0) {
            return true;
        }
        MySqlSession.of(connection).requireWritable();
        return unmarking.write(connection, timeout) > 0;
    }

    /**
     * Locks the fence row and, with eviction, the holder row. Returns true if the fence already belonged to the term
     * and has got its new version. A missing fence is inserted with the token 0. If the transaction may have a
     * snapshot, the fence is not changed, because the transaction would then read its own change, and
     * {@link SnapshotCheck} could not see the snapshot's copy of the row.
     */
    private boolean lockAndRenew(FenceTable table, Claim claim) throws SQLException {
        Term term = claim.term();
        Sql insert = Sql.of("INSERT INTO " + table.name() + " (resource, election, token, version) VALUES ");
        Sql fence = Sql.of("(?, ?, 0, 0) ON DUPLICATE KEY UPDATE", table.resource(), term.election());
        Sql version = claim.mayHaveSnapshot() || claim.readsRow()
                ? Sql.of("version")
                : Sql.of("IF(")
                        .plus(claim.isRenewable(Dialect.MYSQL))
                        .plus(", ")
                        .plus(claim.renewed(Dialect.MYSQL))
                        .plus(", version)");
        if (eviction == null) {
            return insert.plus(fence).plus(" version = ").plus(version).write(table.connection(), table.timeout())
                    == CHANGED;
        }
        Sql both = insert.plus("(?, ?, ?, ", holderRow, term.election(), term.token())
                .plus(HolderRow.versionAfter("0", term))
                .plus("), ")
                .plus(fence)
                .plus(" election = IF(resource = ?, ?, election),", holderRow, term.election())
                .plus(" token = IF(resource = ?, ?, token),", holderRow, term.token())
                .plus(" version = IF(resource = ?, ", holderRow)
                .plus(HolderRow.versionAfter("version", term))
                .plus(", ")
                .plus(version)
                .plus(")");
        return eviction.write(table, term, both) == 2 * CHANGED;
    }
}

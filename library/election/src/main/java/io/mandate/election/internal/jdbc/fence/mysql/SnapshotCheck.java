package io.mandate.election.internal.jdbc.fence.mysql;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.expiry.FenceExpiry;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Makes sure on MySQL and MariaDB that a guarded transaction sees everything that earlier terms have written (invariant
 * E14 in ARCHITECTURE.md), and fails it with SQLState 40001 otherwise. At REPEATABLE READ, a transaction locks the
 * current row of the fence, and goes on reading from the snapshot of its first read. Every guarded write changes that
 * row, so the snapshot's copy shows which writes the snapshot has.
 *
 * <p>The snapshot must have the last write of the earlier terms. Once a term has taken the fence, the fence no longer
 * shows that write. So the term notes it in the resource's <em>hand-over row</em>:
 *
 * <pre>
 * resource            election                 token          version
 * " handover HASH"    the token before         the term's     the version before
 * </pre>
 *
 * <p>Per-key locks write no hand-over row, so that nothing is left when their fence expires. Their snapshots must
 * therefore contain a write of the current term. Row versions repeat after 32,767 writes of a process, so there is a
 * small chance that an older copy from the same term passes as current.
 *
 * <p>A snapshot may lack writes of the same term, but only if the application's own read created it. This check's read
 * also creates a snapshot in a transaction that has only written so far. So a check that finds a current copy leaves a
 * savepoint, and the later checks of that transaction accept only current copies.
 */
public final class SnapshotCheck {
    private static final Logger LOG = GuardLog.of("SnapshotCheck");

    /** Stands for a row that is missing from the snapshot, or that no term has owned yet. */
    private static final FenceRow NONE = new FenceRow("", 0, 0);

    private static final String WAY_OUT = ". If the transaction relies on no plain SELECT of the resource's data,"
            + " call acceptingOldSnapshots() on the guard";

    private static final String CHECKED = "mandate_checked";
    private static final int NO_SUCH_SAVEPOINT = 1305;

    private static final AtomicBoolean WARNED = new AtomicBoolean();
    private static final Recent<String, AtomicBoolean> WARNED_BY_URL = new Recent<>(256);

    private SnapshotCheck() {}

    /**
     * Compares the snapshot with a row that this transaction has locked, and not changed since it read it.
     *
     * @throws SQLTransactionRollbackException if the snapshot may lack a write of an earlier term
     */
    static void requireEarlierTerms(FenceTable table, Term term, FenceRow current) throws SQLException {
        if (current.token() == 0) {
            return;
        }
        FenceRow copy = Objects.requireNonNullElse(table.read(""), NONE);
        if (copy.equals(current)) {
            execute(table, "SAVEPOINT " + CHECKED);
            return;
        }
        if (!current.isOf(term) || !(copy.isOf(term) || wasHandedOver(table, term, copy))) {
            throw new SQLTransactionRollbackException(
                    "this transaction reads from a snapshot that lacks what an earlier term wrote to "
                            + table.resource() + ": run the transaction again; to avoid this, take all locks and"
                            + " fences before the first read, or use READ COMMITTED" + WAY_OUT,
                    SqlFailures.SERIALIZATION_FAILURE);
        }
        if (mayHaveBegunSnapshot(table)) {
            throw new SQLTransactionRollbackException(
                    "another transaction has written to " + table.resource() + " since this transaction passed an"
                            + " earlier fence, and its snapshot lacks that write: run it again; to avoid this, pass"
                            + " the fences in one order, with the shared resource first, or use READ COMMITTED"
                            + WAY_OUT,
                    SqlFailures.SERIALIZATION_FAILURE);
        }
        if (WARNED.compareAndSet(false, true)) {
            LOG.warn(
                    "snapshot-older-than-fence resource=\"{}\" cause=\"another transaction of this term has written"
                            + " since the snapshot, so this transaction does not see that write\" remedy=\"if they"
                            + " share data, use READ COMMITTED, or pass this fence first in the transaction\"",
                    LogText.escaped(table.resource()));
        }
    }

    /**
     * Warns that the snapshot cannot be checked on H2 at REPEATABLE READ. H2 takes a separate snapshot of each table at
     * its first use, so the fence row says nothing about the other tables.
     */
    public static void warnIfPerTable(FenceTable table) throws SQLException {
        if (table.connection().getTransactionIsolation() != Connection.TRANSACTION_REPEATABLE_READ) {
            return;
        }
        String url = table.connection().getMetaData().getURL();
        if (WARNED_BY_URL.computeIfAbsent(url, first -> new AtomicBoolean()).compareAndSet(false, true)) {
            LOG.warn(
                    "snapshot-not-checked resource=\"{}\" cause=\"at REPEATABLE READ, H2 keeps a snapshot of each"
                            + " table, so a table that was read before the fence may lack an earlier term's writes,"
                            + " and the guard cannot detect that\" remedy=\"use READ COMMITTED or"
                            + " SERIALIZABLE, or pass the fence before the first read\"",
                    LogText.escaped(table.resource()));
        }
    }

    /** Writes the hand-over row. Called before a term takes over the fence row. */
    static void noteHandOver(FenceTable table, Term term, FenceRow before) throws SQLException {
        if (FenceExpiry.concerns(term)) {
            return;
        }
        FenceRow note = note(term, before);
        table.write(Sql.of("INSERT INTO " + table.name() + " (resource, election, token, version)")
                .plus(" VALUES (?, ?, ?, ?)", name(table), note.election(), note.token(), note.version())
                .plus(" ON DUPLICATE KEY UPDATE election = ?, token = ?,", note.election(), note.token())
                .plus(" version = ?", note.version()));
    }

    /**
     * Whether an earlier check in this transaction has left its savepoint, and so may have created the snapshot by its
     * own read. The test releases the savepoint. That also drops later savepoints, which is harmless because the
     * transaction then fails anyway.
     */
    private static boolean mayHaveBegunSnapshot(FenceTable table) throws SQLException {
        try {
            execute(table, "RELEASE SAVEPOINT " + CHECKED);
            return true;
        } catch (SQLException failure) {
            if (failure.getErrorCode() == NO_SUCH_SAVEPOINT) {
                return false;
            }
            throw failure;
        }
    }

    private static void execute(FenceTable table, String sql) throws SQLException {
        try (Statement statement = table.connection().createStatement()) {
            statement.execute(sql);
        }
    }

    private static boolean wasHandedOver(FenceTable table, Term term, FenceRow copy) throws SQLException {
        return !FenceExpiry.concerns(term)
                && note(term, copy).equals(table.of(name(table)).read(" FOR UPDATE"));
    }

    private static FenceRow note(Term term, FenceRow before) {
        return new FenceRow(Long.toString(before.token()), term.token(), before.version());
    }

    private static String name(FenceTable table) {
        return " handover " + HexFormat.of().formatHex(Eviction.hash(table.resource()), 0, 16);
    }
}

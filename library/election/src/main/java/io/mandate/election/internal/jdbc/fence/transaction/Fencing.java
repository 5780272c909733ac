package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.Claim.Marking;
import io.mandate.election.internal.jdbc.fence.FenceLock;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.Passage;
import io.mandate.election.internal.jdbc.fence.expiry.FenceExpiry;
import io.mandate.election.internal.jdbc.fence.mysql.MySqlEviction;
import io.mandate.election.internal.jdbc.fence.mysql.MySqlLock;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresEviction;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresLock;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.fence.tables.TableCheck;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Performs the fencing check of a JDBC transaction for one resource: it locks the resource's {@link Fence} row, refuses
 * a stale term, and otherwise stores the term's token. This is called passing the fence. The statements come from the
 * {@link FenceLock} for the connected database. Thread-safe.
 */
final class Fencing {
    /**
     * The limit of attempts to lock the row. An attempt fails only if another term took the row, or the snapshot is
     * old.
     */
    private static final int ROUNDS_MAX = 4;

    /**
     * MariaDB's error code for a row that has changed since the snapshot, under {@code innodb_snapshot_isolation}. The
     * code is needed because the SQLState is only that of a general error.
     */
    private static final int CHANGED_SINCE_SNAPSHOT = 1020;

    private final DataSource dataSource;
    private final JdbcGuardOptions options;
    private final GuardSchema schema;
    private final FenceExpiry expiry;
    private final TableCheck check;
    private final Function<PostgresEviction, FenceLock> onPostgres;

    /** The locking strategy for the database; null until a connection has shown which database it is. */
    private volatile @Nullable FenceLock way;

    Fencing(DataSource dataSource, JdbcGuardOptions options, GuardSchema schema) {
        this(dataSource, options, schema, PostgresLock::new);
    }

    Fencing(
            DataSource dataSource,
            JdbcGuardOptions options,
            GuardSchema schema,
            Function<PostgresEviction, FenceLock> onPostgres) {
        this.onPostgres = onPostgres;
        this.dataSource = dataSource;
        this.options = options;
        this.schema = schema;
        this.expiry = new FenceExpiry(dataSource, options, schema);
        this.check = new TableCheck(schema);
    }

    /** Whether a successor ends the transactions of its predecessors; false while the database is unknown. */
    boolean evicts() {
        FenceLock known = way;
        return known != null && known.evicts();
    }

    /** Detects the database ahead of the first write, and records for the SQL functions whether Pgpool-II is in use. */
    void prepare() throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            FenceTable table = FenceTable.of(transaction.connection(), schema, options);
            way(table);
            if (table.dialect() == Dialect.POSTGRESQL) {
                PostgresServer.of(table.connection(), table.timeout()).noteRoute(table, transaction);
            }
        }
    }

    /**
     * Locks the fence row until the transaction ends, and writes the term into it. If the row has a {@code Mark} of the
     * same term, that mark is kept.
     *
     * @throws io.mandate.election.guard.GuardException as {@link Fence#admit} does
     * @throws SQLTransactionRollbackException if another writer made the row at the same time, or if the transaction's
     *     snapshot lacks a write of an earlier term
     * @throws SQLTimeoutException if another transaction kept the row for longer than the lock timeout
     */
    void advance(Connection connection, Term term) throws SQLException {
        passInCallers(connection, term, Marking.NONE);
    }

    /** As {@link #advance}, and returns whether a guarded write may have committed since the application's reads. */
    boolean advance(FenceTable table, Term term, @Nullable LaterWrites later) throws SQLException {
        return pass(table, term, Marking.NONE, way(table).mayHaveSnapshot(table.connection()), later)
                .mayOutdateReads();
    }

    /**
     * As {@link #advance}, but also marks the row. It must be the first statement of a transaction that the guard has
     * begun.
     */
    Passage advanceAndMark(Transaction transaction, Term term) throws SQLException {
        FenceTable table = FenceTable.of(transaction.connection(), schema, options);
        // Some pools without auto-commit lend a connection with the snapshot of its last borrower.
        boolean mayHaveSnapshot = !transaction.isNew() && way(table).mayHaveSnapshot(table.connection());
        if (!mayHaveSnapshot) {
            way(table).beforeTransaction(table, term);
        }
        return pass(table, term, Marking.FIRST, mayHaveSnapshot, null);
    }

    /** As {@link #advance}, but also marks the row. The caller's transaction may have marked the row before. */
    Passage enter(Connection connection, Term term) throws SQLException {
        return passInCallers(connection, term, Marking.NESTED);
    }

    /** As {@link #enter}, and finds out whether a guarded write has committed since the application's reads. */
    Passage enter(Connection connection, Term term, LaterWrites later) throws SQLException {
        FenceTable table = FenceTable.of(connection, schema, options);
        return pass(table, term, Marking.NESTED, way(table).mayHaveSnapshot(connection), later);
    }

    /**
     * Removes the passage's mark from the fence row. Returns false if the row does not have that mark.
     *
     * @param postponed an operation's INSERT to send in the same statement, or null: see {@code Operations.Outcome}
     * @param mayWait whether the statement needs a lock timeout. Pass false only if no statement has failed or may have
     *     committed, because the transaction then still has the row lock
     */
    boolean unmark(Connection connection, Passage passage, @Nullable Sql postponed, boolean mayWait)
            throws SQLException {
        FenceTable table = FenceTable.of(connection, schema, options);
        Sql unmarking = table.unmarking(passage.term(), passage.mark());
        if (postponed != null) {
            unmarking = Sql.of("WITH recorded AS (").plus(postponed).plus(") ").plus(unmarking);
        }
        return way(table).unmark(connection, unmarking, mayWait ? table.timeout() : Sql.UNTIMED);
    }

    /** Whether the row has the passage's mark. The query is a plain read, which does not lock the row. */
    boolean isMarked(Connection connection, Passage passage) throws SQLException {
        FenceRow row = FenceTable.of(connection, schema, options).read("");
        return row != null
                && row.isOf(passage.term())
                && row.version() == passage.mark().own.bits();
    }

    private Passage passInCallers(Connection connection, Term term, Marking marking) throws SQLException {
        FenceTable table = FenceTable.of(connection, schema, options);
        return pass(table, term, marking, way(table).mayHaveSnapshot(connection), null);
    }

    private Passage pass(
            FenceTable table, Term term, Marking marking, boolean mayHaveSnapshot, @Nullable LaterWrites later)
            throws SQLException {
        long startNanos = System.nanoTime();
        try {
            if (later != null) {
                later.beforeLock();
            }
            Claim written = lock(table, term, marking, mayHaveSnapshot, later != null && later.needsRow());
            if (written.takes()) {
                expiry.taken(table.connection(), written);
            }
            check.requireSafe(table.connection(), term);
            TermAccess.stateOf(term).admitted(table.resource());
            boolean outdates = later == null || later.mayExist(written, expiry);
            return new Passage(
                    term, written.mark(), marking == Marking.FIRST, mayHaveSnapshot, written.takes(), outdates);
        } catch (SQLException failure) {
            if (table.dialect() == Dialect.MYSQL && failure.getErrorCode() == CHANGED_SINCE_SNAPSHOT) {
                throw new SQLTransactionRollbackException(
                        failure.getMessage(), SqlFailures.SERIALIZATION_FAILURE, CHANGED_SINCE_SNAPSHOT, failure);
            }
            throw SqlFailures.isTimeout(failure)
                    ? timedOut(table, Duration.ofNanos(System.nanoTime() - startNanos), failure)
                    : SqlFailures.ofTable(table.name(), failure);
        }
    }

    /**
     * Locks the row, and retries if the row changes between the read and the write. Even with {@code readsRow}, only
     * the first round requires the row to be exactly as it was read, because a predecessor that keeps writing must not
     * starve its successor.
     */
    private Claim lock(FenceTable table, Term term, Marking marking, boolean mayHaveSnapshot, boolean readsRow)
            throws SQLException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Claim written = way(table).lock(table, Claim.of(term, marking, mayHaveSnapshot, readsRow && round == 0));
            if (written != null) {
                return written;
            }
        }
        throw table.changedMeanwhile(null);
    }

    private FenceLock way(FenceTable table) throws SQLException {
        FenceLock known = way;
        if (known == null) {
            known = choose(table);
            way = known;
        }
        return known;
    }

    private FenceLock choose(FenceTable table) throws SQLException {
        boolean evicts = options.endsStaleTransactions();
        if (table.dialect() == Dialect.MYSQL) {
            return new MySqlLock(options, evicts ? MySqlEviction.ifSafe(table, dataSource) : null);
        }
        if (table.dialect() == Dialect.POSTGRESQL) {
            PostgresServer server = PostgresServer.of(table.connection(), table.timeout());
            if (server.isPostgres()) {
                return onPostgres.apply(PostgresEviction.of(table, server, evicts));
            }
        }
        return new PlainLock();
    }

    private static SQLException timedOut(FenceTable table, Duration waited, SQLException failure) {
        String ifCutShort = waited.compareTo(table.timeout()) >= 0
                ? ""
                : "; the database ended the wait after " + waited.toMillis()
                        + " ms by a limit of its own, such as lock_timeout or busy_timeout: raise that too";
        return new SQLTimeoutException(
                "another transaction, perhaps of a paused process, did not release the row of resource "
                        + table.resource() + " in " + table.name() + " within "
                        + table.timeout().toSeconds()
                        + " s; end it, have the database end idle transactions (idleTransactionTimeout), or"
                        + " raise the lock timeout; a write that began within the work of another one waits"
                        + " for itself: use the connection that the work was given" + ifCutShort,
                failure.getSQLState(),
                failure);
    }
}

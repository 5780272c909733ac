package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.fence.Claim.Marking;
import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.Sql;
import io.mandate.election.internal.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Lets transactions pass the {@link Fence} of one resource. Thread-safe. */
public final class Fencing {
    /** A round fails only if the row has passed to another term meanwhile, or if the snapshot is old. */
    private static final int ROUNDS_MAX = 4;

    private final DataSource dataSource;
    private final JdbcGuardOptions options;
    private final GuardSchema schema;
    private final FenceExpiry expiry;
    private final TableCheck check;

    /** Null until a connection has shown which database it is. */
    private volatile @Nullable FenceLock way;

    public Fencing(DataSource dataSource, JdbcGuardOptions options, GuardSchema schema) {
        this.dataSource = dataSource;
        this.options = options;
        this.schema = schema;
        this.expiry = new FenceExpiry(dataSource, options, schema);
        this.check = new TableCheck(schema);
    }

    /** Whether a successor ends the transactions of its predecessors; false while the database is unknown. */
    public boolean evicts() {
        FenceLock known = way;
        return known != null && known.evicts();
    }

    /** Asks the database now what the first write would ask it. */
    public void prepare(Connection connection) throws SQLException {
        way(FenceTable.of(connection, schema, options));
    }

    /**
     * Locks the row until the transaction ends, and writes the term into it. A mark of the same term stays.
     *
     * @throws io.mandate.election.guard.GuardException as {@link Fence#admit} does
     * @throws SQLTransactionRollbackException if another writer made the row at the same time
     * @throws SQLTimeoutException if another transaction kept the row for longer than the lock timeout
     */
    public void advance(Connection connection, Term term) throws SQLException {
        pass(FenceTable.of(connection, schema, options), term, Marking.NONE);
    }

    /** As {@link #advance}, as the first statement of a transaction, which it marks. */
    public Mark advanceAndMark(Connection connection, Term term) throws SQLException {
        FenceTable table = FenceTable.of(connection, schema, options);
        way(table).beforeTransaction(table, term);
        return pass(table, term, Marking.FIRST);
    }

    /** As {@link #advance}, and marks a transaction that may have a mark already. */
    public Mark enter(Connection connection, Term term) throws SQLException {
        return pass(FenceTable.of(connection, schema, options), term, Marking.NESTED);
    }

    /**
     * Takes a mark out. Returns false if the row does not have it.
     *
     * @param mayWait false if no statement has failed or may have committed, so that the transaction has the lock
     */
    public boolean unmark(Connection connection, Term term, Mark mark, boolean mayWait) throws SQLException {
        FenceTable table = FenceTable.of(connection, schema, options);
        return table.unmarking(term, mark).write(connection, mayWait ? table.timeout() : Sql.UNTIMED) > 0;
    }

    private Mark pass(FenceTable table, Term term, Marking marking) throws SQLException {
        long startNanos = System.nanoTime();
        try {
            Claim written = lock(table, term, marking);
            if (written.takes()) {
                expiry.taken(table.connection(), written);
            }
            check.requireSafe(table.connection(), term);
            TermAccess.stateOf(term).admitted(table.resource());
            return written.mark();
        } catch (SQLException failure) {
            throw SqlFailures.isTimeout(failure)
                    ? timedOut(table, Duration.ofNanos(System.nanoTime() - startNanos), failure)
                    : SqlFailures.ofTable(table.name(), failure);
        }
    }

    private Claim lock(FenceTable table, Term term, Marking marking) throws SQLException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Claim written = way(table).lock(table, Claim.of(term, marking));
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
        Dialect dialect = options.endsStaleTransactions() ? table.dialect() : Dialect.OTHER;
        if (dialect == Dialect.POSTGRESQL && PostgresEviction.isOffered(table.connection(), table.timeout())) {
            return new PostgresLock(table.resource());
        }
        return dialect == Dialect.MYSQL ? new MySqlLock(table.resource(), dataSource) : new PlainLock();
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

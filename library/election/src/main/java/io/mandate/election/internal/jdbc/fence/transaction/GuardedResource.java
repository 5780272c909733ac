package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceLock;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.expiry.FencePurge;
import io.mandate.election.internal.jdbc.fence.operations.Operations;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresEviction;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresLock;
import io.mandate.election.internal.jdbc.fence.tables.TableCreation;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * A resource in a database, with its fence and its record of operations. It is the implementation behind a
 * {@code JdbcGuard}, and creates the {@link GuardedTransaction}s. Thread-safe.
 */
public final class GuardedResource {
    /** The most times that a write whose session was lost checks whether a successor has taken over. */
    private static final int PROBES_MAX = 5;

    final DataSource dataSource;
    final JdbcGuardOptions options;
    final GuardSchema schema;
    final Fencing fence;
    final Operations operations;

    public GuardedResource(DataSource dataSource, JdbcGuardOptions options) {
        this(dataSource, options, PostgresLock::new);
    }

    GuardedResource(DataSource dataSource, JdbcGuardOptions options, Function<PostgresEviction, FenceLock> onPostgres) {
        this.dataSource = dataSource;
        this.options = options;
        this.schema = new GuardSchema(options.schema());
        this.fence = new Fencing(dataSource, options, schema, onPostgres);
        this.operations = new Operations(options, schema);
    }

    public String name() {
        return options.resource();
    }

    public JdbcGuardOptions options() {
        return options;
    }

    public DataSource dataSource() {
        return dataSource;
    }

    /** Whether a successor ends the transactions of its predecessors; false while the database is unknown. */
    public boolean evicts() {
        return fence.evicts();
    }

    /** Creates missing tables, and detects the database. */
    public void createTables() throws SQLException {
        new TableCreation(dataSource, schema).run();
        fence.prepare();
    }

    /** Reads the fence without locking it. */
    public Fence readFence() throws SQLException {
        try (Connection connection = dataSource.getConnection();
                AutoCommit alone = AutoCommit.on(connection)) {
            FenceRow row = FenceTable.of(alone.connection(), schema, options).read("");
            return row == null ? Fence.NONE : row.fence();
        }
    }

    /** Takes a snapshot for the application's following reads: see {@link LaterWrites#observe}. */
    public boolean observe() throws SQLException {
        try (Transaction neverCommitted = Transaction.begin(dataSource, null)) {
            return LaterWrites.observe(FenceTable.of(neverCommitted.connection(), schema, options));
        }
    }

    /** Deletes the expired fences of all resources. */
    public void purge() throws SQLException {
        new FencePurge(dataSource, options, schema).run();
    }

    /** Returns a transaction that has yet to pass the fence. */
    public GuardedTransaction transaction(Term term) {
        return new GuardedTransaction(this, fence, term);
    }

    /** Passes the fence in the caller's transaction. It sets no mark, so nothing is confirmed before the commit. */
    public void fence(Term term, Connection connection) throws SQLException {
        prepare(term, connection);
        fence.advance(connection, term);
    }

    void prepare(Term term, Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "the connection commits after every statement, which would unlock the fence of " + name()
                            + " before the write: begin a transaction, or let the guard do so by update(…)");
        }
        term.requireValid(Duration.ZERO);
        limitIdleness(connection);
    }

    void limitIdleness(Connection connection) throws SQLException {
        Duration timeout = options.idleTransactionTimeout();
        if (timeout == null) {
            return;
        }
        String product = connection.getMetaData().getDatabaseProductName();
        if (!product.equals("PostgreSQL")) {
            throw new SQLFeatureNotSupportedException("the idle transaction timeout is PostgreSQL's, and this is "
                    + product + "; omit it, and have the server end idle transactions or sessions by its own settings");
        }
        try (Statement statement = connection.createStatement()) {
            // Use set_config, which ends with the transaction. Pgpool-II would send a SET to its standby too, where the
            // transaction would then be idle.
            statement.execute("/*NO LOAD BALANCE*/ SELECT set_config('idle_in_transaction_session_timeout', '"
                    + timeout.toMillis() + "', true)");
        }
    }

    /**
     * Checks on a new connection whether a successor has taken over. If so, throws the guard's refusal, with
     * {@code failure} added as suppressed.
     */
    void throwIfEvicted(Term term, Exception failure) {
        if (!fence.evicts()) {
            return;
        }
        try {
            // Probe several times: the successor may not have written the row yet, and may end a probe's session too.
            for (int probes = 1; probe(term) && probes < PROBES_MAX; probes++) {
                LockSupport.parkNanos(Eviction.GRACE.toNanos());
            }
        } catch (GuardException | TermEndedException over) {
            over.addSuppressed(failure);
            throw over;
        }
    }

    /**
     * Passes the fence in a transaction that is rolled back, and so throws if the fence refuses the term. Returns
     * whether another probe is worthwhile, which it is not if connecting has failed or the probe has timed out.
     */
    private boolean probe(Term term) {
        term.requireValid(Duration.ZERO);
        boolean connected = false;
        try (Transaction neverCommitted = Transaction.begin(dataSource, null)) {
            connected = true;
            fence.advance(neverCommitted.connection(), term);
            return true;
        } catch (SQLException noAnswer) {
            return connected && !SqlFailures.isTimeout(noAnswer);
        }
    }
}

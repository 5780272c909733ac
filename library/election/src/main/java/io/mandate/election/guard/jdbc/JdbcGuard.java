package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.spi.retry.Backoff;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Guards a resource in a relational database. Each write carries the fencing token of its term, and is refused if a
 * larger one has written: in the same transaction, and under the same row lock, as the changes of the work.
 *
 * <p>Order of a write: {@link Term#requireValid}; begin; update the resource's row in the table
 * {@value FenceTable#NAME} if it admits the term, which locks the row; the work; {@code requireValid} again; check in
 * that row that the database has not rolled back meanwhile; commit. The two checks of the term avoid useless work; the
 * row decides, at READ COMMITTED, REPEATABLE READ and SERIALIZABLE alike. A transaction that lost against another one
 * (SQLState 40001 or 40P01, or a vendor's code for the same) runs again, comparison and work, up to {@value #TRIES_MAX}
 * times.
 *
 * <p>On PostgreSQL, MySQL and MariaDB a successor {@linkplain JdbcGuardBuilder#endStaleTransactions ends the sessions}
 * whose guarded transactions have a smaller token, after it has waited 50 ms for them.
 *
 * <h2>The lent connection</h2>
 *
 * The guard ends the transaction. So the connection that the work gets refuses to commit, to roll back other than to a
 * savepoint, to be closed or aborted, and to change auto-commit, isolation, schema or catalog. Text such as
 * {@code COMMIT} or {@code START TRANSACTION} is refused, and so are definitions ({@code CREATE TABLE …}) on databases
 * where they commit. The guard recognizes a statement by its first words, so a procedure that commits, or a text of
 * several statements, is carried out. After such a statement the outcome of a write that fails is unknown, unless a
 * savepoint proves that it is still the same transaction. On PostgreSQL, H2, MySQL and MariaDB the write also fails if
 * the work returns in another transaction; on other databases, if another writer has come in between.
 *
 * <p>The work may catch an {@code SQLException} if the transaction outlives it: after a rollback to a savepoint, or
 * where the database undoes only the statement. Otherwise nothing is written, and the write fails, or runs again after
 * a conflict.
 *
 * <p>Statements, results, arrays, large objects and the like that come from the connection are lent in the same way:
 * they lead back to no other connection, have the interfaces of {@code java.sql} only, unwrap to nothing else, and end
 * with the work. A call of another thread that is under way when the work returns is waited for. For what only the
 * driver's own classes offer, begin a transaction of your own, and call {@link #enter}.
 *
 * <h2>Exceptions</h2>
 *
 * Methods that run a transaction of their own throw as {@link Guard} says, with the database's {@link SQLException} as
 * the cause. Those that take a connection are part of a caller's transaction, and throw the {@code SQLException}
 * itself: the caller needs its SQLState to decide whether to run the transaction again.
 *
 * <p>Thread-safe. Writes of one guard and term wait for one another before they take a connection, in the order in
 * which they came.
 */
public final class JdbcGuard extends JdbcGuardForwards implements Guard<Connection> {
    /** With the pauses between them about a second, in which a conflict with each of as many other writers can pass. */
    static final int TRIES_MAX = 10;

    /** How often a write that has lost its session asks whether a successor has come. */
    private static final int PROBES_MAX = 5;

    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(4), Duration.ofMillis(250));

    private final DataSource dataSource;
    private final JdbcGuardOptions options;
    private final GuardSchema schema;
    private final FenceTable fence;
    private final OperationTable operations;
    private final Writers writers = new Writers();

    static {
        LentObject.defineClasses();
    }

    JdbcGuard(DataSource dataSource, JdbcGuardOptions options) {
        this.dataSource = dataSource;
        this.options = options;
        this.schema = new GuardSchema(options.schema());
        this.fence = new FenceTable(dataSource, options, schema);
        this.operations = new OperationTable(options, schema);
    }

    /** Begins to describe a guard. All candidates name the same database. */
    public static JdbcGuardBuilder on(DataSource dataSource) {
        return new JdbcGuardBuilder(dataSource);
    }

    /**
     * Creates the guard's two tables if they are missing. Several processes may do so at once. If both are there, the
     * user needs no right to create any. The jar has the statements for migrations in {@code META-INF/mandate/sql}. It
     * also finds out how the database ends stale transactions, which the first write would otherwise have to.
     *
     * @throws GuardException if the database refuses
     */
    public void createTables() {
        try {
            new TableCreation(dataSource, schema).run();
            try (Transaction reading = Transaction.begin(dataSource, null)) {
                fence.eviction(reading.connection());
            }
        } catch (SQLException failure) {
            throw new GuardException(
                    "the tables of the guard of " + options.resource() + " could not be created: "
                            + failure.getMessage() + "; create them by a migration",
                    failure);
        }
    }

    /**
     * Writes in one transaction.
     *
     * @param work gets the {@linkplain JdbcGuard lent connection}
     * @throws GuardException also if other writers held the resource for longer than the lock timeout, or every try
     *     lost against other transactions
     * @throws io.mandate.election.guard.OutcomeUnknownException if the commit failed without proof of a rollback, or a
     *     statement that the guard did not recognize may have committed a part of the work
     * @throws IllegalStateException if it is called within the work of another write of this guard
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<Connection, T> work) {
        return exclusively(term, attempt -> attempt.lend(work));
    }

    /**
     * As {@link #update}, once.
     *
     * @see JdbcGuardBuilder#retention
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<Connection, String> operation) {
        Guard.requireName("operation id", operationId);
        return exclusively(
                term,
                attempt ->
                        operations.unlessDone(attempt.connection(), term, operationId, own -> attempt.lend(operation)));
    }

    /**
     * As {@link #once(Term, String, GuardedWork)}, within a transaction of the caller's, which it {@linkplain #enter
     * enters} first, and {@linkplain FencedTransaction#confirm confirms} after the operation.
     *
     * @param operation gets the connection itself, and must not end its transaction
     * @throws SQLException if the database fails; roll the transaction back after this and every other exception
     */
    public String once(Term term, Connection connection, String operationId, GuardedWork<Connection, String> operation)
            throws SQLException {
        Guard.requireName("operation id", operationId);
        FencedTransaction fenced = enter(term, connection);
        String result = fenced.once(operationId, operation);
        fenced.confirm();
        return result;
    }

    /**
     * As {@link #fence(Term, Connection)}, for a transaction that is {@linkplain FencedTransaction#confirm confirmed}
     * before its commit. Use it unless every {@code SQLException} in the transaction leads to a rollback.
     */
    public FencedTransaction enter(Term term, Connection connection) throws SQLException {
        prepare(term, connection);
        return new FencedTransaction(connection, term, options.resource(), fence, operations);
    }

    /**
     * Shuts out earlier terms within a transaction of the caller's, and locks the resource until that ends: for
     * transactions that a framework begins. Call it before you read anything that the writes depend on. If it throws,
     * roll back; run a transaction again that failed with SQLState 40001 or 40P01. The database may drop the fence with
     * an error that you catch: {@link #enter} detects that.
     *
     * @param connection with auto-commit off
     * @throws io.mandate.election.guard.StaleTokenException if a larger token has written to the resource
     * @throws IllegalArgumentException if auto-commit is on: the lock would be released before the next statement
     */
    @Override
    public void fence(Term term, Connection connection) throws SQLException {
        prepare(term, connection);
        fence.advance(connection, term);
    }

    /** Deletes the expired fences of all resources now. Writes start that by themselves, in the background. */
    void purge() throws SQLException {
        new FencePurge(dataSource, options, schema).run();
    }

    private void prepare(Term term, Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "the connection commits after every statement, which would unlock the fence of "
                            + options.resource()
                            + " before the write: begin a transaction, or let the guard do so by update(…)");
        }
        term.requireValid(Duration.ZERO);
        limitIdleness(connection);
    }

    private <T extends @Nullable Object> T exclusively(Term term, Attempt.Step<T> step) {
        if (writers.isCurrentThreadWriting()) {
            throw new IllegalStateException("a write to " + options.resource()
                    + " began within the work of another one, and would wait for it for ever: use the "
                    + "connection that the work was given");
        }
        // A successor must reach the database to end a predecessor that hangs in this process.
        long queue = fence.evicts() ? term.token() : 0;
        try {
            if (!writers.enter(queue, options.lockTimeout())) {
                throw nothingWritten(
                        "other writes of this process did not end within "
                                + options.lockTimeout().toSeconds()
                                + " s; make them shorter, or raise the lock timeout",
                        null);
            }
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(options.resource(), term, interrupted);
        }
        try {
            return untilNoConflict(term, step);
        } finally {
            writers.leave(queue);
        }
    }

    private <T extends @Nullable Object> T untilNoConflict(Term term, Attempt.Step<T> step) {
        for (int tries = 1; ; tries++) {
            term.requireValid(Duration.ZERO);
            try {
                return attempt(term, step);
            } catch (OutcomeUnknownException mayHaveBeenWritten) {
                throw mayHaveBeenWritten;
            } catch (Exception failure) {
                if (!SqlFailures.isConflict(failure)) {
                    throw GuardException.unchecked(options.resource(), term, failure);
                }
                if (tries == TRIES_MAX) {
                    throw nothingWritten(
                            "given up after " + TRIES_MAX
                                    + " tries, each of which lost against another transaction; write less at once,"
                                    + " and do not share rows with writers outside of the guard",
                            failure);
                }
                pause(term, tries);
            }
        }
    }

    /**
     * After a write that lost its session and wrote nothing. If a successor has ended the session, the holder must
     * learn that its term is over, or it would take the failure for one of its work and not campaign again.
     */
    private void throwIfEvicted(Term term, Exception failure) {
        try {
            // The successor may still be on its way to the row, and may end the session of a probe too.
            for (int probes = 1; probe(term) && probes < PROBES_MAX; probes++) {
                LockSupport.parkNanos(Eviction.GRACE.toNanos());
            }
        } catch (GuardException | TermEndedException over) {
            over.addSuppressed(failure);
            throw over;
        }
    }

    /** Throws if the fence refuses a term, and writes nothing. Returns whether it is worth asking again. */
    private boolean probe(Term term) {
        term.requireValid(Duration.ZERO);
        boolean connected = false;
        try (Transaction neverCommitted = Transaction.begin(dataSource, JdbcIsolation.READ_COMMITTED)) {
            connected = true;
            fence.advance(neverCommitted.connection(), term);
            return true;
        } catch (SQLException noAnswer) {
            return connected && !SqlFailures.isTimeout(noAnswer);
        }
    }

    private GuardException nothingWritten(String why, @Nullable Exception cause) {
        return GuardException.nothingWritten(options.resource(), why, cause);
    }

    private <T extends @Nullable Object> T attempt(Term term, Attempt.Step<T> step) throws Exception {
        Transaction transaction = Transaction.begin(dataSource, options.isolation());
        try (transaction) {
            limitIdleness(transaction.connection());
            return new Attempt(transaction, fence, options.resource(), term).run(step);
        } catch (GuardException | TermEndedException verdict) {
            throw verdict;
        } catch (Exception failure) {
            if (transaction.isBroken() && fence.evicts() && SqlFailures.isOfDatabase(failure)) {
                throwIfEvicted(term, failure);
            }
            throw failure;
        }
    }

    private void limitIdleness(Connection connection) throws SQLException {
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
            // LOCAL ends with the transaction, so that the pool gets its connection back as it was.
            statement.execute("SET LOCAL idle_in_transaction_session_timeout = " + timeout.toMillis());
        }
    }

    /** Random, so that two writers that met once do not meet again each time. */
    private void pause(Term term, int tries) {
        try {
            Thread.sleep(
                    PAUSES.pauseUpToBound(tries, ThreadLocalRandom.current()).toMillis() + 1);
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(options.resource(), term, interrupted);
        }
    }
}

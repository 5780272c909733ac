package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.transaction.GuardAccess;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedResource;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.loan.LentObject;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.spi.retry.Backoff;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A guard for a resource in a relational database. Each write carries the fencing token of its term, and is refused if
 * a larger token has written. The check runs in the same transaction, and under the same row lock, as the changes of
 * the work.
 *
 * <p>A write takes these steps:
 *
 * <ol>
 *   <li>Check the term with {@link Term#requireValid}, and begin a transaction.
 *   <li>Update the resource's row in the table {@code mandate_fence} if the row admits the term. This locks the row.
 *   <li>Run the work, and check the term again.
 *   <li>Check in the same row that the database has not rolled the transaction back meanwhile, and commit.
 * </ol>
 *
 * <p>The two checks of the term only avoid useless work. Safety comes from the row, at READ COMMITTED, REPEATABLE READ
 * and SERIALIZABLE alike. After a serialization failure or a deadlock (SQLState 40001 or 40P01, or a vendor's
 * equivalent), the guard retries the whole transaction, including the work, for up to {@value #TRIES_MAX} attempts in
 * all.
 *
 * <p>What a transaction reads after its fence includes every write of earlier terms. If it has a snapshot that lacks
 * one, the fence fails with SQLState 40001.
 *
 * <p>On PostgreSQL, MySQL and MariaDB, a new leader waits 50 ms for guarded transactions that have a smaller token, and
 * then {@linkplain JdbcGuardBuilder#endStaleTransactions ends their sessions}.
 *
 * <h2>The lent connection</h2>
 *
 * The guard ends the transaction itself, so it lends the work a restricted connection. This connection refuses to
 * commit, to roll back except to a savepoint, to be closed or aborted, and to change auto-commit, isolation, schema or
 * catalog. It refuses SQL such as {@code COMMIT} or {@code START TRANSACTION}, and refuses DDL ({@code CREATE TABLE …})
 * on databases where DDL commits.
 *
 * <p>The guard recognizes a statement by its first words, so it cannot stop a procedure that commits, or a string of
 * several statements. If a write fails after such a statement, its outcome is unknown, unless a savepoint proves that
 * the transaction is still the same. On PostgreSQL, H2, MySQL and MariaDB, the write also fails if the work returns in
 * a different transaction. On other databases, the write fails only if another writer has come in between.
 *
 * <p>The work may catch an {@code SQLException} if the transaction survives the error: after a rollback to a savepoint,
 * or on a database that undoes only the failed statement. Otherwise nothing is written, and the write fails, or is
 * retried if the error was a conflict.
 *
 * <p>Statements, result sets, arrays, large objects and other objects from the connection are restricted in the same
 * way. They return no other connection, implement only the interfaces of {@code java.sql}, cannot be unwrapped to
 * anything else, and become invalid when the work returns. If another thread is in a call on such an object when the
 * work returns, the guard waits for that call. If you need the driver's own classes, begin your own transaction and
 * call {@link #enter}.
 *
 * <h2>Exceptions</h2>
 *
 * Methods that run their own transaction throw the exceptions that {@link Guard} describes, with the database's
 * {@link SQLException} as the cause. Methods that take a connection run in the caller's transaction, and throw the
 * {@code SQLException} itself, because the caller needs its SQLState to decide whether to retry the transaction.
 *
 * <p>This class is thread-safe. Writes of one guard and term queue in the order of their arrival before they take a
 * connection.
 *
 * @apiNote For applications.
 */
public final class JdbcGuard implements Guard<Connection> {
    /**
     * The limit of attempts of a write. With their pauses, the attempts take about a second. They let a write lose one
     * conflict against each of about ten other writers.
     */
    static final int TRIES_MAX = 10;

    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(4), Duration.ofMillis(250));

    private final GuardedResource resource;
    private final JdbcGuardOptions options;
    private final Writers writers = new Writers();

    static {
        LentObject.defineClasses();
        GuardAccess.install(guard -> ((JdbcGuard) guard).resource);
    }

    JdbcGuard(DataSource dataSource, JdbcGuardOptions options) {
        this(new GuardedResource(dataSource, options));
    }

    private JdbcGuard(GuardedResource resource) {
        this.resource = resource;
        this.options = resource.options();
    }

    /** Returns a builder for a guard on this database. All candidates must use the same database. */
    public static JdbcGuardBuilder on(DataSource dataSource) {
        return new JdbcGuardBuilder(dataSource);
    }

    /**
     * Returns a guard of the same resource that also accepts a transaction on MySQL or MariaDB whose snapshot is older
     * than an earlier term's write. Use it if the transaction reads the resource's data only in statements that ignore
     * the snapshot, such as {@code UPDATE stock SET amount = amount - 1} or {@code SELECT … FOR UPDATE}. Stale terms
     * are refused as before. Where the database itself refuses an old snapshot, as PostgreSQL does, nothing changes.
     */
    public JdbcGuard acceptingOldSnapshots() {
        return new JdbcGuard(resource.dataSource(), options.acceptingOldSnapshots());
    }

    /**
     * Creates the guard's two tables if they are missing. Several processes may call this method at the same time. If
     * both tables exist, the database user needs no privilege to create tables. For migration tools, the jar has the
     * statements in {@code META-INF/mandate/sql}.
     *
     * <p>This method also detects how the database can end stale transactions, which would otherwise delay the first
     * write.
     *
     * @throws GuardException if the database refuses
     */
    public void createTables() {
        try {
            resource.createTables();
        } catch (SQLException failure) {
            throw new GuardException(
                    "the tables of the guard of " + options.resource() + " could not be created: "
                            + failure.getMessage() + "; create them by a migration",
                    failure);
        }
    }

    /**
     * Runs the work in one transaction and commits it, unless the fence of the resource refuses the term.
     *
     * @param work the change, which receives the {@linkplain JdbcGuard lent connection}. It is retried after a
     *     conflict; its writes to the database are rolled back first, but other side effects are not
     * @throws GuardException in the cases that {@link Guard} describes, and if other writers held the resource for
     *     longer than the lock timeout, or every attempt conflicted with another transaction
     * @throws io.mandate.election.guard.OutcomeUnknownException if the commit failed without proof of a rollback, or if
     *     a statement that the guard did not recognize may have committed a part of the work
     * @throws IllegalStateException if called within the work of another write of this guard
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<Connection, T> work) {
        return exclusively(term, attempt -> attempt.lend(work));
    }

    /**
     * Runs the operation in one transaction as {@link #update} does, but only once for the given id. The id and the
     * result are recorded in the same transaction, and a repeated call returns the recorded result.
     *
     * @see JdbcGuardBuilder#retention
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<Connection, String> operation) {
        Guard.requireName("operation id", operationId);
        return exclusively(term, attempt -> attempt.lendOnce(operationId, operation));
    }

    /**
     * Runs an operation only once for the given id, within a transaction that the caller manages. This method
     * {@linkplain #enter enters} the transaction, runs the operation as {@link #once(Term, String, GuardedWork)} does,
     * and {@linkplain FencedTransaction#confirm confirms} the transaction. The caller commits.
     *
     * @param operation the change, which receives the caller's own connection and must not end the transaction
     * @throws SQLException if the database fails; roll the transaction back after this or any other exception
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
     * Fences the caller's transaction as {@link #fence} does, and returns an object with which the caller
     * {@linkplain FencedTransaction#confirm confirms} the fence just before the commit. Prefer this method, unless
     * every {@code SQLException} in the transaction leads to a rollback.
     */
    public FencedTransaction enter(Term term, Connection connection) throws SQLException {
        FencedTransaction fenced = transaction(term);
        fenced.enter(connection);
        return fenced;
    }

    /**
     * Returns a {@link FencedTransaction} that is not fenced yet; call its {@link FencedTransaction#enter enter} method
     * to fence it. This method is for integrations, which track a framework's transaction from before the fence until
     * the commit or rollback.
     */
    public FencedTransaction transaction(Term term) {
        return new FencedTransaction(resource.transaction(term), term, options.resource());
    }

    /**
     * Asks the database which transactions have committed, and keeps the answer for each {@link ReadTime} that follows.
     * Without this call, a write of another process is assumed to be later than a read, until this process has seen the
     * write while passing the fence. This method is for integrations.
     *
     * @return true if the database supports this query, which only PostgreSQL does; false if further calls are useless
     */
    public boolean observeCommits() throws SQLException {
        return resource.observe();
    }

    /**
     * Fences a transaction that the caller or a framework manages: shuts out earlier terms, and locks the resource
     * until the transaction ends. Call this method before you read anything that the writes depend on.
     *
     * <p>If this method throws, roll the transaction back. Retry a transaction that failed with SQLState 40001 or
     * 40P01. If you catch a later error and continue, the database may have rolled the fence back; use {@link #enter}
     * to detect that case.
     *
     * @param connection a connection with auto-commit off
     * @throws io.mandate.election.guard.StaleTokenException if a larger token has written to the resource
     * @throws IllegalArgumentException if auto-commit is on, because the lock would be released before the next
     *     statement
     */
    public void fence(Term term, Connection connection) throws SQLException {
        resource.fence(term, connection);
    }

    /** Returns the name of the resource. */
    public String resource() {
        return options.resource();
    }

    /** Deletes the expired fences of all resources now. Writes also start such a purge, in the background. */
    void purge() throws SQLException {
        resource.purge();
    }

    private <T extends @Nullable Object> T exclusively(Term term, Attempt.Step<T> step) {
        if (writers.isCurrentThreadWriting()) {
            throw new IllegalStateException("a write to " + options.resource()
                    + " began within the work of another write, and would wait for that write for ever: use the "
                    + "connection that the work was given");
        }
        // With eviction, each token has its own queue, because a successor must reach the database to end the
        // transaction of a predecessor that hangs in this process.
        long queue = resource.evicts() ? term.token() : 0;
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
                                    + " tries, each of which conflicted with another transaction; keep transactions"
                                    + " small, and do not share rows with writers outside of the guard",
                            failure);
                }
                pause(term, tries);
            }
        }
    }

    /**
     * Finds out whether a transaction failed before its commit because a successor ended its session. The former leader
     * must learn that, or it would mistake the failure for a failure of its work, and would not campaign again. The
     * guard makes this check itself for its own transactions. This method borrows a new connection, and returns
     * normally if the term may still write.
     *
     * @param failure is added to the thrown exception as suppressed
     * @throws io.mandate.election.guard.StaleTokenException if a later leader has written
     * @throws TermEndedException if the term has ended
     */
    public void throwIfEvicted(Term term, Exception failure) {
        resource.transaction(term).sessionLost(failure);
    }

    private GuardException nothingWritten(String why, @Nullable Exception cause) {
        return GuardException.nothingWritten(options.resource(), why, cause);
    }

    private <T extends @Nullable Object> T attempt(Term term, Attempt.Step<T> step) throws Exception {
        Transaction transaction = Transaction.begin(resource.dataSource(), options.isolation());
        GuardedTransaction guarded = resource.transaction(term);
        try (transaction) {
            return new Attempt(transaction, guarded, options.resource(), term).run(step);
        } catch (GuardException | TermEndedException verdict) {
            throw verdict;
        } catch (Exception failure) {
            if (transaction.isBroken() && SqlFailures.isOfDatabase(failure)) {
                guarded.sessionLost(failure);
            }
            throw failure;
        }
    }

    /** Sleeps for a random time, so that two writers that have conflicted once do not conflict on every retry. */
    private void pause(Term term, int tries) {
        try {
            Thread.sleep(
                    PAUSES.pauseUpToBound(tries, ThreadLocalRandom.current()).toMillis() + 1);
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(options.resource(), term, interrupted);
        }
    }
}

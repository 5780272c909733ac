package io.mandate.election.internal.jdbc.loan;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Lends the guard's JDBC connection to the application's work, through restricting {@linkplain LentObject proxies}. The
 * work cannot commit or roll back, which would unlock the fence row between two of its writes. Once the work has
 * returned, the connection and all objects obtained from it stop working, so no later write bypasses the guard.
 *
 * <p>SQL that is {@linkplain SqlText recognized} as ending the transaction is refused. For SQL whose effect is unknown,
 * {@link Continuity} checks afterwards, where the database can tell. Thread-safe.
 */
public final class Loan {
    private final Connection real;
    private final Connection connection;
    private final Continuity continuity;

    /**
     * Each call holds the read lock, so that {@link #end} waits for the calls of other threads, which could otherwise
     * run after the commit.
     */
    private final ReentrantReadWriteLock calls = new ReentrantReadWriteLock();

    private volatile boolean over;
    private @Nullable SQLException failure;

    public Loan(Connection real) {
        this.real = real;
        this.continuity = new Continuity(real);
        this.connection = (Connection) LentObject.of(this, real, null);
    }

    /** Returns the restricted connection that the work gets. */
    public Connection connection() {
        return connection;
    }

    /** Ends the loan. It first waits for the calls that are in progress. */
    public void end() {
        Lock end = calls.writeLock();
        end.lock();
        try {
            over = true;
        } finally {
            end.unlock();
        }
    }

    boolean isOver() {
        return over;
    }

    /** Begins a call, and returns the lock that the caller must unlock afterwards. Throws if the loan has ended. */
    Lock beginCall() throws SQLException {
        Lock call = calls.readLock();
        call.lock();
        if (over) {
            call.unlock();
            throw over();
        }
        return call;
    }

    static SQLException over() {
        return new SQLException("the guarded write that lent this object is over: use it only inside of the work");
    }

    /** Checks a statement before the driver gets it. */
    void check(String sql) throws SQLException {
        SqlText text = SqlText.of(sql);
        if (text.effect() == SqlText.Effect.ENDS_TRANSACTION) {
            throw LentObject.refusal("execute " + text.name());
        }
        if (text.effect() == SqlText.Effect.DEFINES && SqlText.definitionsCommit(real)) {
            throw new SQLException("a guarded write cannot execute " + text.name()
                    + ": on this database it commits the transaction, which releases the fence; run it "
                    + "outside of the work");
        }
        if (text.effect() != SqlText.Effect.NONE
                || (Dialect.of(real) == Dialect.SQL_SERVER && SqlText.mayEndBatch(sql))) {
            continuity.beforePossibleCommit();
        } else if (text.name().equals("SAVEPOINT")) {
            continuity.anchor();
        }
    }

    public Continuity continuity() {
        return continuity;
    }

    /** Remembers an exception that the driver has thrown to the work, because the work may catch and hide it. */
    synchronized void failed(SQLException thrown) {
        if (!hasLostAConflict() && !SqlFailures.isOfAbortedTransaction(thrown)) {
            failure = thrown;
        }
    }

    /** Returns the failure that best explains an aborted transaction: the first conflict, or else the last failure. */
    public synchronized @Nullable SQLException failure() {
        return failure;
    }

    public synchronized boolean hasLostAConflict() {
        return failure != null && SqlFailures.isConflict(failure);
    }
}

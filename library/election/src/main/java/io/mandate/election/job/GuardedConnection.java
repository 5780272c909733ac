package io.mandate.election.job;

import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The proxy around a connection that a job borrows under a {@link SessionGuard}. It marks the database session before
 * the first call that can lead to a statement, and removes the mark when the connection is closed. It does not wrap
 * statements.
 *
 * <p>The mark waits for that call, because a framework may first choose the tenant's schema, and a lazy proxy chooses
 * its server only then. Thread-safe.
 */
final class GuardedConnection {
    /** The methods of a connection through which no statement can be run, so that they need no mark. */
    private static final Set<String> PASSIVE = Set.of("""
            abort beginRequest clearWarnings commit endRequest getAutoCommit getCatalog getClientInfo getHoldability
            getNetworkTimeout getSchema getTransactionIsolation getWarnings isClosed isReadOnly isValid isWrapperFor
            rollback setAutoCommit setCatalog setClientInfo setHoldability setNetworkTimeout setReadOnly setSchema
            setTransactionIsolation toString""".split("\\s", -1));

    final Connection proxy;

    private final TermSessions sessions;
    private final Connection real;
    private final DataSource source;
    private final SessionFence.Connections more;
    private final ReentrantLock lock = new ReentrantLock();

    /** Whether calls are simply forwarded: the session has its mark or needs none, or the connection is closed. */
    private volatile boolean isSettled;

    private volatile boolean hasChosenSchema;

    /**
     * Whether the job has called {@code setAutoCommit(false)}, and that call has not been forwarded yet. It is
     * deferred, because marking needs auto-commit on.
     */
    private boolean beginsTransaction;

    private boolean hasFailed;
    private volatile @Nullable MarkedSession session;

    GuardedConnection(TermSessions sessions, Connection real, DataSource source, SessionFence.Connections more) {
        this.sessions = sessions;
        this.real = real;
        this.source = source;
        this.more = more;
        this.proxy = Proxies.like(real, Connection.class, this::call);
    }

    private @Nullable Object call(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        if (name.equals("setSchema") || name.equals("setCatalog")) {
            hasChosenSchema = true;
        } else if (name.equals("setReadOnly") && session == null) {
            // Check again whether the session needs a mark, because on this call MySQL's driver may switch from a
            // replica, which needed no mark, to the primary.
            isSettled = false;
        }
        // An abort comes from another thread, and must not wait for the mark.
        if ((isSettled && !name.equals("close")) || name.equals("abort") || name.equals("isClosed")) {
            return Proxies.forward(real, method, arguments);
        }
        lock.lock();
        try {
            if (name.equals("close")) {
                close();
                return null;
            } else if (!isSettled && name.equals("setAutoCommit") && arguments[0].equals(false)) {
                beginsTransaction = true;
                return null;
            } else if (beginsTransaction && name.equals("getAutoCommit")) {
                return false;
            } else if (!isSettled && !PASSIVE.contains(name)) {
                mark();
            }
            if (beginsTransaction) {
                beginsTransaction = false;
                real.setAutoCommit(false);
            }
            isSettled |= !PASSIVE.contains(name);
        } finally {
            lock.unlock();
        }
        return Proxies.forward(real, method, arguments);
    }

    private void mark() throws SQLException {
        try {
            session = sessions.mark(real, source, more);
        } catch (SQLException | RuntimeException failure) {
            hasFailed |= !(failure instanceof SQLFeatureNotSupportedException);
            throw failure;
        }
    }

    private void close() throws SQLException {
        MarkedSession own = session;
        boolean mayHaveMark = hasFailed;
        session = null;
        hasFailed = false;
        beginsTransaction = false;
        isSettled = true;
        if (own != null) {
            sessions.release(own, hasChosenSchema);
        } else if (mayHaveMark) {
            discard();
        }
        real.close();
    }

    private void discard() {
        try {
            MarkedSession.discard(real, DriverInternals.physical(real), source);
        } catch (SQLException | RuntimeException broken) {
            MarkedSession.discard(real, real, source);
        }
    }
}

package io.mandate.election.job;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The database sessions of one call under a {@link SessionGuard}, and of the tasks that it hands over. The threads of
 * the call and of the tasks find this object through a thread-local. Thread-safe.
 */
final class TermSessions {
    /** The SQLState with which a stale term is refused. The guard's SQL functions use the same state. */
    private static final String REFUSED = "MN001";

    private static final ThreadLocal<@Nullable TermSessions> INNERMOST = new ThreadLocal<>();

    private final Term term;
    private final SessionFence fence;
    private final @Nullable TermSessions outer;

    /**
     * The sessions that have a mark. They are keyed by the driver's connection, because a pool wraps that connection
     * anew for each borrowing.
     */
    private final Map<Connection, MarkedSession> marked = new ConcurrentHashMap<>();

    /**
     * A database's refusal of the term; null until there is one. A refused term has ended, so further borrowings fail
     * without using a pool.
     */
    private volatile @Nullable GuardException refusal;

    /** Whether the guard is lifted, because the work has returned while its lock was still held. */
    private volatile boolean isLifted;

    private TermSessions(Term term, SessionFence.Settings settings, @Nullable TermSessions outer) {
        this.term = term;
        this.fence = new SessionFence(term, settings);
        this.outer = outer;
    }

    static boolean isActive() {
        return INNERMOST.get() != null;
    }

    static <T extends @Nullable Object> T call(
            Term term, SessionFence.Settings settings, boolean endsWithWork, Callable<T> work) throws Exception {
        TermSessions outer = INNERMOST.get();
        if (RunThread.ownRun() != null || (outer != null && outer.includes(term))) {
            return work.call();
        }
        TermSessions sessions = new TermSessions(term, settings, outer);
        try {
            return sessions.within(work);
        } finally {
            if (endsWithWork && !term.remaining().isZero()) {
                sessions.lift();
            }
        }
    }

    private boolean includes(Term other) {
        return term == other || (outer != null && outer.includes(other));
    }

    static <T extends @Nullable Object> Callable<T> handOver(Callable<T> task) {
        TermSessions sessions = INNERMOST.get();
        return sessions == null || Unguarded.isDeclared() ? task : () -> sessions.within(task);
    }

    private <T extends @Nullable Object> T within(Callable<T> work) throws Exception {
        TermSessions before = INNERMOST.get();
        INNERMOST.set(this);
        try {
            return work.call();
        } finally {
            INNERMOST.set(before);
            for (TermSessions each = this; each != null && each != before; each = each.outer) {
                each.sweep();
            }
        }
    }

    /**
     * Opens a connection, which is guarded if this thread is. Where data sources wrap each other, only the outermost
     * one guards, because a wrapper may still choose the tenant's schema.
     */
    static Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        TermSessions innermost = INNERMOST.get();
        if (innermost == null || Unguarded.isDeclared()) {
            return open.call();
        }
        SessionFence.Connections more = () -> unguarded(open);
        return innermost.guard(source, more);
    }

    private Connection guard(DataSource source, SessionFence.Connections more) throws SQLException {
        requireNoRefusal();
        Connection connection = outer == null ? more.open() : outer.guard(source, more);
        return isLifted ? connection : new GuardedConnection(this, connection, source, more).proxy;
    }

    /** Makes a call in which this thread borrows connections without a guard. */
    private static <T extends @Nullable Object> T unguarded(Callable<T> call) throws SQLException {
        TermSessions before = INNERMOST.get();
        INNERMOST.set(null);
        try {
            return call.call();
        } catch (SQLException | RuntimeException failure) {
            throw failure;
        } catch (Exception undeclared) {
            throw new SQLException(undeclared);
        } finally {
            INNERMOST.set(before);
        }
    }

    /**
     * Makes sure that a borrowed connection's session has a mark, and returns the session. Returns null if this
     * borrowing is not responsible for removing a mark, as when it is nested in another borrowing or the guard is
     * lifted.
     *
     * @throws SQLException if the term is refused, or the database cannot be guarded
     */
    @Nullable
    MarkedSession mark(Connection borrowed, DataSource source, SessionFence.Connections more) throws SQLException {
        requireNoRefusal();
        try {
            // Mark without the guard, because a lazy proxy borrows its real connection only now.
            return isLifted ? null : unguarded(() -> markOrAdopt(borrowed, source, more));
        } catch (GuardException refused) {
            refusal = refused;
            throw refusedBy(refused);
        } catch (SQLFeatureNotSupportedException reason) {
            throw new SQLFeatureNotSupportedException(unfit(reason), reason);
        }
    }

    private @Nullable MarkedSession markOrAdopt(Connection borrowed, DataSource source, SessionFence.Connections more)
            throws SQLException {
        Connection physical = DriverInternals.physical(borrowed);
        MarkedSession known = marked.get(physical);
        if (known != null) {
            return known.adopt(borrowed) ? known : null;
        }
        var mark = fence.mark(borrowed, more);
        if (mark == null) {
            return null;
        }
        MarkedSession session = new MarkedSession(term, fence, mark, physical, source, more, borrowed);
        marked.put(physical, session);
        if (isLifted) {
            // Remove the mark again, because a concurrent lift() may have missed this session.
            marked.remove(physical);
            fence.unmark(borrowed, mark);
            return null;
        }
        return session;
    }

    /** Removes a session's mark if possible, just before its connection is closed and goes back to its pool. */
    void release(MarkedSession session, boolean hasChosenSchema) {
        if (session.release(hasChosenSchema)) {
            marked.remove(session.physical, session);
        }
    }

    /** Removes the marks from the sessions that this thread has given back to their pools still marked. */
    private void sweep() {
        marked.values().removeIf(MarkedSession::cleanIfLeftByThisThread);
    }

    private void lift() {
        isLifted = true;
        marked.values().forEach(MarkedSession::retire);
    }

    private void requireNoRefusal() throws SQLException {
        GuardException earlier = refusal;
        if (earlier != null && !isLifted) {
            throw refusedBy(earlier);
        }
    }

    private static SQLException refusedBy(GuardException refused) {
        return new SQLNonTransientException(refused.getMessage(), REFUSED, refused);
    }

    /** Returns the message for a data source whose sessions cannot be fenced. */
    static String unfit(SQLException reason) {
        return "a job cannot be guarded as it is on this database: " + reason.getMessage() + ". Otherwise use"
                + " @GuardedJob or JdbcJob, whose fence is within the transaction, or use this database in"
                + " Unguarded.run";
    }
}

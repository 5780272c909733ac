package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.SessionMark;
import io.mandate.election.internal.jdbc.pools.PoolEviction;
import io.mandate.election.internal.jdbc.pools.SpareConnections;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.Reconnection;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database session that has the mark of a session guard, and the rules for removing the mark. The mark must stay
 * while the job's work can still commit, and must be gone before others use the session, because a successor would end
 * the session while they use it (invariant E15). Thread-safe.
 */
final class MarkedSession {
    private static final Logger LOG = LoggerFactory.getLogger(MarkedSession.class);

    private static final CallerWarning MARK_LOST = new CallerWarning(
            MarkedSession.class,
            "job-has-lost-its-mark",
            "until the connection was closed, a replaced leader could have committed on it",
            "do not release all locks of the session, as by DISCARD ALL");

    private static final CallerWarning SCHEMA_CHANGED = new CallerWarning(
            MarkedSession.class,
            "job-leaves-another-schema",
            "the next user of the connection passes the fence of that schema, which a successor may not have raised",
            "name one schema for the guard's tables (mandate.guard.schema), or reset the schema before the close");

    /** The pool's connection through which the session was last used, and the thread that has used it. */
    private record Use(Connection connection, Thread thread, boolean hasLeftTransaction) {}

    final Connection physical;

    private final Term term;
    private final SessionFence fence;
    private final SessionMark mark;
    private final Object login;
    private final DataSource source;
    private final Connections more;
    private final AtomicReference<Use> latest;

    /** @param login the driver's session that has got the mark */
    MarkedSession(Term term, SessionFence fence, SessionMark mark, Connection physical, Object login, Borrowing first) {
        this.term = term;
        this.fence = fence;
        this.mark = mark;
        this.physical = physical;
        this.login = login;
        this.source = first.source();
        this.more = first.again();
        this.latest = new AtomicReference<>(new Use(first.connection(), Thread.currentThread(), false));
    }

    /** Whether the driver has opened another session in the place of the marked one. */
    boolean isReplaced() {
        return Reconnection.of(physical).session() != login;
    }

    private Use latestUse() {
        return Objects.requireNonNull(latest.get());
    }

    /**
     * Passes the mark to a new borrowing of the session. Returns false if the new borrowing is nested in an earlier
     * borrowing, which keeps the mark.
     */
    boolean adopt(Connection borrowed) throws SQLException {
        Use earlier = latestUse();
        return isOver(earlier) && latest.compareAndSet(earlier, new Use(borrowed, Thread.currentThread(), false));
    }

    private static boolean isOver(Use use) throws SQLException {
        return use.hasLeftTransaction || use.connection.isClosed();
    }

    /**
     * Removes the mark, or aborts the session if that is not safely possible. Returns false if the mark has to stay, as
     * it must if the job has begun a transaction by an SQL statement. The pool does not know that transaction, and the
     * job may commit it when it next borrows the session.
     */
    boolean release(boolean hasChosenSchema) {
        Connection connection = latestUse().connection;
        try {
            if (connection.isClosed()) {
                // The session has ended, or the pool has taken it back and may have lent it again, so do not use it.
                if (physical.isClosed()) {
                    PoolEviction.evictAtClose(connection);
                }
                return physical.isClosed();
            } else if (isReplaced() || DriverInternals.hasLeft(connection, physical)) {
                // The driver may still have the marked session, and return to it.
                PoolEviction.discard(connection, physical, source);
                return true;
            }
            if (!connection.getAutoCommit()) {
                // The pool would roll back too, but only after the mark is gone.
                connection.rollback();
            } else if (SessionFence.isInTransaction(connection)) {
                latest.set(new Use(connection, Thread.currentThread(), true));
                return false;
            }
            report(fence.unmark(connection, mark), hasChosenSchema);
            // If the term is over and the fence has changed, discard the session, because a successor that has seen the
            // mark may be about to end it.
            if (term.remaining().isZero() && !fence.isCurrent(connection, mark)) {
                PoolEviction.discard(connection, physical, source);
            }
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
            PoolEviction.discard(connection, physical, source);
        }
        return true;
    }

    private void report(SessionFence.Release release, boolean hasChosenSchema) {
        String place = "election=" + LogText.word(term.election());
        if (release == SessionFence.Release.MARK_LOST) {
            MARK_LOST.log(place);
        } else if (release == SessionFence.Release.SCHEMA_CHANGED && !hasChosenSchema) {
            SCHEMA_CHANGED.log(place);
        }
    }

    /**
     * Removes the mark if this thread has returned the session to its pool with the mark still set. Returns true in
     * that case, and otherwise false. It happens, for example, if a job closes the connection that {@code unwrap}
     * returns.
     */
    boolean cleanIfLeftByThisThread() {
        Use last = latestUse();
        try {
            if (last.thread != Thread.currentThread() || !isOver(last)) {
                return false;
            }
            if (last.hasLeftTransaction && SessionFence.isInTransaction(physical)) {
                // Discard the session, because its next user would commit the job's open transaction without the guard.
                PoolEviction.discard(physical, physical, source);
            } else if (!physical.isClosed()) {
                fence.unmarkInPool(physical, mark);
            }
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
            PoolEviction.discard(physical, physical, source);
        }
        return true;
    }

    /** Reads the session's fence on another connection, because a successor may have ended this one. */
    void readFence() {
        try (Connection second = more.open()) {
            fence.noteSuccessor(second, mark);
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
    }

    /** Hides the mark from successors. This takes a second connection, because the marked session is in use. */
    void retire(Logins logins) {
        try (Connection second = second()) {
            try {
                fence.retire(second, mark);
            } catch (SQLException denied) {
                // A login that may only read the fence gets a mark too.
                OtherLogins.Login writer = logins.except(source).beside(second).stream()
                        .findFirst()
                        .orElseThrow(() -> denied);
                try (Connection other = writer.connections().open()) {
                    fence.retire(other, mark);
                }
            }
        } catch (SQLException | RuntimeException failure) {
            LOG.warn(
                    "task-stays-guarded election={} cause=\"{}\" consequence=\"the lock's next holder may end this"
                            + " task's session\" remedy=\"leave a spare connection in the pool\"",
                    LogText.word(term.election()),
                    LogText.escaped(SqlFailures.summary(failure)));
        }
    }

    private Connection second() throws SQLException {
        Connection spare =
                SpareConnections.ifBeside(SpareConnections.besideExhausted(source, () -> "none"), physical, source);
        return spare == null ? more.open() : spare;
    }

    /** Logs only at DEBUG, because the job has seen the failure too if it concerns the job's work. */
    private static void logFailure(Exception failure) {
        LOG.debug("marked-session-discarded cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
    }
}

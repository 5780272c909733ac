package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.jdbc.fence.SessionMark;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The database sessions of one call under a session guard, and of the tasks that it hands over. Thread-safe. */
final class TermSessions {
    /** How long a failed run looks for a successor. A pool waits much longer for a database that is down. */
    private static final long LOOK_SECONDS_MAX = 2;

    /** How long the threads that were born in the work stay guarded, if it has returned after its term. */
    private static final long AFTERMATH_NANOS = TimeUnit.MINUTES.toNanos(1);

    final Term term;
    final SessionOptions options;

    private final SessionFence fence;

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

    private volatile boolean isLifted;

    /** Until when the threads that were born in the work are guarded; null while the work runs. */
    private volatile @Nullable Long threadsFreeNanos;

    private volatile @Nullable MarkedSession latest;

    /** For the guard of a lock that was taken in code: whether the lock may be extended. Otherwise null. */
    private final @Nullable BooleanSupplier mayBeExtended;

    private @Nullable Runnable endOfOvertime;

    TermSessions(Term term, SessionOptions options, @Nullable BooleanSupplier mayBeExtended) {
        this.mayBeExtended = mayBeExtended;
        this.term = term;
        this.fence = new SessionFence(term, options.fence());
        this.options = options;
    }

    /** Whether the guard is lifted, because the work has returned while its lock was still held. */
    boolean isLifted() {
        return isLifted;
    }

    boolean isUntilUnlock() {
        return mayBeExtended != null;
    }

    void beforeBorrowing() throws SQLException {
        requireNoRefusal();
        if (mayBeExtended != null && mayBeExtended.getAsBoolean()) {
            allowOvertime();
        }
    }

    synchronized void allowOvertime() {
        if (endOfOvertime == null && threadsFreeNanos == null) {
            endOfOvertime = TermAccess.stateOf(term).allowOvertime();
        }
    }

    synchronized void returned() {
        if (endOfOvertime != null) {
            endOfOvertime.run();
        }
        threadsFreeNanos = System.nanoTime() + (term.remaining().isZero() ? AFTERMATH_NANOS : 0);
    }

    boolean coversItsThreads() {
        Long free = threadsFreeNanos;
        return free == null || System.nanoTime() - free < 0;
    }

    /** Returns the session if it still has a mark from an earlier or an enclosing borrowing, and otherwise null. */
    @Nullable
    MarkedSession known(Connection physical) {
        return marked.computeIfPresent(physical, (same, session) -> session.isReplaced() ? null : session);
    }

    /**
     * Has a session pass the fence.
     *
     * @param home as for {@link SessionFence#pass}
     * @throws SQLException if the term is refused, or the database cannot be guarded
     */
    Verdict pass(Borrowing borrowing, @Nullable String home) throws SQLException {
        try {
            return fence.pass(
                    borrowing.connection(),
                    home,
                    borrowing::second,
                    options.logins().except(borrowing.source()));
        } catch (GuardException refused) {
            refusal = refused;
            throw refusedBy(refused);
        }
    }

    /**
     * Remembers a session that has just got a mark. If the guard was lifted meanwhile, removes the mark and returns
     * null, because {@link #lift} may have missed the session.
     *
     * @param login the driver's session from before it was marked
     */
    @Nullable
    MarkedSession add(Borrowing borrowing, Connection physical, Object login, SessionMark mark) throws SQLException {
        MarkedSession session = new MarkedSession(term, fence, mark, physical, login, borrowing);
        marked.put(physical, session);
        latest = session;
        if (isLifted) {
            marked.remove(physical);
            fence.unmark(borrowing.connection(), mark);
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
    void sweep() {
        marked.values().removeIf(MarkedSession::cleanIfLeftByThisThread);
    }

    /** Reads the fence of the latest session, which tells the term's lineage of a successor. */
    void lookForSuccessor() {
        MarkedSession session = latest;
        if (session != null) {
            CompletableFuture.runAsync(
                            session::readFence,
                            task -> Thread.ofVirtual()
                                    .inheritInheritableThreadLocals(false)
                                    .start(task))
                    .completeOnTimeout(null, LOOK_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
        }
    }

    void lift() {
        isLifted = true;
        marked.values().forEach(session -> session.retire(options.logins()));
    }

    void requireNoRefusal() throws SQLException {
        GuardException earlier = refusal;
        if (earlier != null && !isLifted) {
            throw refusedBy(earlier);
        }
    }

    private static SQLException refusedBy(GuardException refused) {
        return new SQLNonTransientException(refused.getMessage(), SessionFence.REFUSED, refused);
    }
}

package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.sql.DerivedObjects;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The proxy around a connection that a job borrows under a session guard. It establishes the session's
 * {@link Protection} before the first call that can lead to a statement, checks it before each statement, and releases
 * it when the connection is closed.
 *
 * <p>The protection waits for that first call, because a framework may first choose the tenant's schema, and a lazy
 * proxy chooses its server only then. Thread-safe.
 */
final class GuardedConnection {
    /** The methods of a connection through which no statement can be run, so that they need no protection. */
    private static final Set<String> PASSIVE = Set.of("""
            abort beginRequest clearWarnings commit endRequest getAutoCommit getCatalog getClientInfo getHoldability
            getNetworkTimeout getSchema getTransactionIsolation getWarnings isClosed isReadOnly isValid isWrapperFor
            rollback setAutoCommit setCatalog setClientInfo setHoldability setNetworkTimeout setReadOnly setSchema
            setTransactionIsolation toString""".split("\\s", -1));

    /** The calls that look at a protection once it is established. All others are simply forwarded then. */
    private static final Set<String> CHECKED = Set.of("close", "commit", "getSchema", "setReadOnly", "setSchema");

    /** The passive calls that cannot change which fence a session finds, and so leave the mark of a streak alone. */
    private static final Set<String> HARMLESS = Set.of(
            "clearWarnings", "getAutoCommit", "getWarnings", "isReadOnly", "isWrapperFor", "setAutoCommit", "toString");

    final Connection proxy;

    private final List<TermSessions> guards;
    private final Borrowing borrowing;
    private final Callable<?> closed;
    private final Connection real;
    private final EarlySettings early;
    private final ReentrantLock lock = new ReentrantLock();

    /** Whether the protection is established, or the connection is closed. */
    private volatile boolean isSettled;

    private volatile boolean hasChosenSchema;
    private volatile @Nullable Protection protection;

    /** Null unless the connection may serve the thread's next borrowing too. */
    private final @Nullable Traces traces;

    private @Nullable Streak streak;

    /** Whether the job has closed this proxy, and the pool's connection has stayed open for a streak. */
    private volatile boolean hasPassedOn;

    GuardedConnection(List<TermSessions> guards, Streak streak) {
        this(guards, streak.borrowing, () -> streak, true);
        this.streak = streak;
        this.protection = streak.protection;
    }

    /** @param closed is called when the connection has lost its protection for good */
    GuardedConnection(List<TermSessions> guards, Borrowing borrowing, Callable<?> closed) {
        this(guards, borrowing, closed, Streak.mayBegin(guards, borrowing));
    }

    private GuardedConnection(List<TermSessions> guards, Borrowing borrowing, Callable<?> closed, boolean mayBeKept) {
        this.traces = mayBeKept ? new Traces() : null;
        this.closed = closed;
        this.guards = guards;
        this.borrowing = borrowing;
        this.real = borrowing.connection();
        this.early = new EarlySettings(real);
        this.proxy = new DerivedObjects(
                        real, this::ofConnection, calls -> Proxies.like(real, Connection.class, calls), this::ofDerived)
                .connection();
    }

    private @Nullable Object ofConnection(Method method, Object[] arguments) throws Exception {
        if (hasPassedOn) {
            return whenClosed(method, arguments);
        } else if (traces == null) {
            return whenOpen(method, arguments);
        }
        traces.ofCall(method.getName(), arguments);
        try {
            return whenOpen(method, arguments);
        } catch (Exception failure) {
            traces.add();
            throw failure;
        }
    }

    private @Nullable Object whenOpen(Method method, Object[] arguments) throws Exception {
        String name = method.getName();
        if (name.equals("setSchema") || name.equals("setCatalog")) {
            hasChosenSchema = true;
        }
        // An abort comes from another thread, and must not wait for the lock.
        if ((isSettled && !CHECKED.contains(name)) || name.equals("abort") || name.equals("isClosed")) {
            return Proxies.forward(real, method, arguments);
        }
        lock.lock();
        try {
            if (name.equals("close")) {
                if (hasPassedOn || passOn()) {
                    return null;
                }
                release();
                isSettled = true;
                guards.forEach(TermSessions::closed);
                var _ = closed.call();
            } else if (name.equals("setReadOnly") && protection != null) {
                if (!protection.yieldsToSetReadOnly()) {
                    protection.setReadOnly((Boolean) arguments[0]);
                    return null;
                }
                release();
            } else if (isSettled ? !name.equals("setReadOnly") : !PASSIVE.contains(name)) {
                settle();
            } else if (!isSettled) {
                if (streak != null && !HARMLESS.contains(name)) {
                    release();
                }
                // A lazy proxy may borrow its real connection in this call, which must not get a second guard.
                return GuardedSessions.outside(() -> early.call(method, arguments));
            }
        } finally {
            lock.unlock();
        }
        try {
            return Proxies.forward(real, method, arguments);
        } catch (SQLException failure) {
            throw explained(failure);
        }
    }

    /** Keeps the connection for the thread's next borrowing if nothing is to be undone, and returns whether it has. */
    private boolean passOn() {
        Protection own = protection;
        try {
            if (traces == null || own == null || !traces.areNone(borrowing) || !own.canBeKept()) {
                return false;
            }
            real.clearWarnings();
        } catch (SQLException leftToThePool) {
            return false;
        }
        hasPassedOn = true;
        guards.forEach(TermSessions::closed);
        (streak == null ? new Streak(guards.getFirst(), borrowing, own) : streak).pause();
        return true;
    }

    /** Answers as JDBC demands of a closed connection. */
    private @Nullable Object whenClosed(Method method, Object[] arguments) throws Exception {
        return switch (method.getName()) {
            case "close", "abort" -> null;
            case "isClosed" -> true;
            case "isValid" -> false;
            case "toString" -> Proxies.forward(real, method, arguments);
            default -> throw new SQLNonTransientConnectionException("the connection is closed", "08003");
        };
    }

    private Proxies.Calls ofDerived(Object target, Object[] madeWith) {
        boolean isStatement = target instanceof Statement;
        AtomicBoolean isOpen = new AtomicBoolean(isStatement);
        if (traces != null && isStatement) {
            traces.statementOpened();
        }
        return (method, arguments) -> {
            if (traces != null && method.getName().equals("unwrap")) {
                traces.add();
            } else if (traces != null && method.getName().equals("close") && isOpen.getAndSet(false)) {
                traces.statementClosed();
            }
            boolean sends = isStatement
                    ? method.getName().startsWith("execute")
                    : target instanceof ResultSet && DerivedObjects.changesRow(method);
            if (!sends || hasPassedOn) {
                return Proxies.forward(target, method, arguments);
            }
            if (traces != null) {
                traces.statementSent();
            }
            settle();
            try {
                return Proxies.forward(target, method, arguments);
            } catch (SQLException failure) {
                throw explained(failure);
            }
        };
    }

    /** Makes sure that the session is protected, unless the connection is closed. */
    private void settle() throws SQLException {
        lock.lock();
        try {
            if (protection != null && !protection.holds()) {
                release();
            }
            if (!isSettled) {
                // Go outside the guards, because a lazy proxy may borrow its real connection only now.
                GuardedSessions.outside(this::establish).holds();
                isSettled = true;
            }
        } finally {
            lock.unlock();
        }
    }

    private Protection establish() throws Exception {
        Protection own = protection == null ? new Protection(borrowing) : protection;
        protection = own;
        own.establish(guards, early.undo());
        early.redo();
        early.end();
        return own;
    }

    private void release() {
        Protection own = protection;
        if (streak != null && traces != null) {
            // A new streak on the same connection would keep it from its pool without a limit.
            traces.add();
        }
        protection = null;
        streak = null;
        isSettled = false;
        if (own != null) {
            own.release(hasChosenSchema);
        }
    }

    private SQLException explained(SQLException failure) {
        if (traces != null) {
            traces.add();
        }
        Protection own = protection;
        return own == null ? failure : own.explained(failure);
    }
}

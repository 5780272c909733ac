package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.sql.DerivedObjects;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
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

    /** @param closed is called when the connection has lost its protection for good */
    GuardedConnection(List<TermSessions> guards, Borrowing borrowing, Callable<?> closed) {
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
                release();
                isSettled = true;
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

    private Proxies.Calls ofDerived(Object target, Object[] madeWith) {
        boolean isStatement = target instanceof Statement;
        return (method, arguments) -> {
            boolean sends = isStatement
                    ? method.getName().startsWith("execute")
                    : target instanceof ResultSet && DerivedObjects.changesRow(method);
            if (!sends) {
                return Proxies.forward(target, method, arguments);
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
        protection = null;
        isSettled = false;
        if (own != null) {
            own.release(hasChosenSchema);
        }
    }

    private SQLException explained(SQLException failure) {
        Protection own = protection;
        return own == null ? failure : own.explained(failure);
    }
}

package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.locks.GuardedLocks;
import io.mandate.election.internal.jdbc.locks.LockedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Guards the transactions of a framework by the locks under which its threads work. Each transaction under such a lock
 * passes the fence {@code with-lock/NAME} just before its first statement, and cannot commit once the lock is lost.
 * This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class LockGuard {
    private final GuardedLocks locks;
    private final Class<? extends Connection> proxyType;

    /**
     * Creates a guard.
     *
     * @param settings gives the settings for a data source, without a resource
     * @param proxyType the framework's interface for the proxies of connections, whose only own method returns the
     *     connection behind the proxy
     */
    public LockGuard(
            Function<DataSource, JdbcGuardBuilder> settings,
            boolean createsTables,
            Class<? extends Connection> proxyType) {
        this.locks = new GuardedLocks(
                source -> settings.apply(source).resource("locks").options(), createsTables);
        this.proxyType = proxyType;
    }

    /** Guards the threads that work in this term of a lock. */
    public void cover(Term lock) {
        locks.add(lock);
    }

    /**
     * Opens a connection whose transactions this guard sees.
     *
     * @param source gives a second connection to the same database
     */
    public Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        return LockedConnection.open(locks, source, open, proxyType);
    }

    /** Keeps a connection's open transaction under a covered lock, after the thread has left that lock's term. */
    public static void keep(Connection connection, Term lock) throws SQLException {
        LockedConnection.inTransaction(connection).ifPresent(locked -> locked.add(lock));
    }

    /**
     * Leaves the check of the open transaction's snapshot to a fence that the application passes itself, in this term.
     */
    public static void acceptOldSnapshot(Connection connection, Term lock) throws SQLException {
        LockedConnection.inTransaction(connection).ifPresent(locked -> locked.acceptOldSnapshot(lock));
    }

    /**
     * Passes a covered lock's fence now, and returns whether data that was read since the given time may lack another
     * holder's write. If the fence refuses the transaction, its next statement or its commit throws.
     */
    public static boolean passAfter(ReadTime reads, Connection connection, Term lock) throws SQLException {
        return LockedConnection.inTransaction(connection)
                .map(locked -> locked.passAfter(reads.point, lock))
                .orElse(false);
    }
}

package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.Reconnection;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Keeps a session read-only while a job has borrowed it, because its login cannot use the fence. A lack of rights alone
 * would not do: the login may have rights on other tables, or write through a function. Not thread-safe.
 */
final class ReadOnlySession {
    /** The driver's sessions that are read-only now, by which a nested borrowing knows that it has nothing to do. */
    private static final Set<Object> SESSIONS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Connection connection;
    private final Object login;
    private final SessionMarks marks;
    private final SQLException lack;
    private final boolean wasReadOnly;
    private final Runnable showToDriver;

    /** False if the mode may be gone in the next transaction, because it was set within one, or was changed since. */
    private boolean isCertain;

    private boolean canBeRestored = true;

    private ReadOnlySession(Connection connection, Object login, SQLException lack) throws SQLException {
        this.connection = connection;
        this.login = login;
        this.marks = OwnSessions.marksOf(connection);
        this.lack = lack;
        this.wasReadOnly = impose();
        this.showToDriver =
                Reconnection.of(DriverInternals.physical(connection)).hideReadOnlySession();
    }

    /**
     * Makes a session read-only.
     *
     * @param login identifies the driver's session
     * @param lack why the session cannot pass the fence; it is thrown if the database has no such mode
     */
    public static ReadOnlySession begin(Connection connection, Object login, SQLException lack) throws SQLException {
        ReadOnlySession begun = new ReadOnlySession(connection, login, lack);
        SESSIONS.add(login);
        return begun;
    }

    public static boolean includes(Object login) {
        return SESSIONS.contains(login);
    }

    /** Turns the mode on, and returns whether it was on before. */
    private boolean impose() throws SQLException {
        isCertain = !SessionFence.isInTransaction(connection);
        return (isCertain ? replaceWhileIdle(true) : marks.forbidWritesOfTransaction(connection))
                .orElseThrow(() -> lack);
    }

    private Optional<Boolean> replaceWhileIdle(boolean isReadOnly) throws SQLException {
        try (AutoCommit idle = AutoCommit.on(connection)) {
            return marks.replaceReadOnly(idle.connection(), isReadOnly);
        }
    }

    /** Notes that the job sets the mode itself, at a time when this object cannot step aside. */
    public void changesInTransaction() {
        isCertain = false;
        canBeRestored = false;
    }

    /** Makes sure that the next statement is read-only. An open transaction keeps the mode with which it began. */
    public void renew() throws SQLException {
        if (!isCertain && !SessionFence.isInTransaction(connection)) {
            impose();
        }
    }

    /**
     * Adds the reason and the remedies to the database's refusal of a write, and returns other failures as they are.
     */
    public SQLException explained(SQLException failure) {
        return wasReadOnly || !SqlFailures.isReadOnly(failure)
                ? failure
                : new SQLException(
                        SqlFailures.summary(failure) + "; the job may only read here, because " + lack.getMessage(),
                        failure.getSQLState(),
                        failure.getErrorCode(),
                        failure);
    }

    /** Restores the session's mode. Returns false if that is not safely possible, so the session must be discarded. */
    public boolean end() {
        SESSIONS.remove(login);
        showToDriver.run();
        try {
            if (!connection.getAutoCommit() && SessionFence.isInTransaction(connection)) {
                connection.rollback();
            }
            return canBeRestored
                    && !SessionFence.isInTransaction(connection)
                    && replaceWhileIdle(wasReadOnly).isPresent();
        } catch (SQLException | RuntimeException broken) {
            return false;
        }
    }
}

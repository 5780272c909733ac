package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.pools.PoolEviction;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.Reconnection;
import io.mandate.election.spi.jdbc.SessionUse;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What keeps a replaced leader from committing on one borrowed session: a mark for each guard, or read-only mode if the
 * login cannot use the fence. A replica needs neither. Both belong to the session, so they are lost if the driver logs
 * in again. Not thread-safe: its connection's lock guards it.
 */
final class Protection {
    private final Borrowing borrowing;
    private final Connection physical;
    private final Reconnection driver;

    /**
     * The driver's session, which is read before anything is sent, because the driver may replace it at any request.
     */
    private final Object login;

    private final Runnable resumeReconnection;

    /** The marks that this borrowing has to remove. Those of an enclosing borrowing are not among them. */
    private final Map<TermSessions, MarkedSession> marks = new LinkedHashMap<>();

    /**
     * The replica's session to which {@code setReadOnly} has led the driver within a transaction; null if it has not.
     */
    private @Nullable Object replica;

    private @Nullable ReadOnlySession readOnly;
    private boolean isNeeded;

    /** Whether a failure has left the session in an unknown state. */
    private boolean hasFailed;

    Protection(Borrowing borrowing) throws SQLException {
        this.borrowing = borrowing;
        this.physical = DriverInternals.physical(borrowing.connection());
        this.driver = Reconnection.of(physical);
        this.login = driver.session();
        this.resumeReconnection = driver.suspend();
    }

    /**
     * Protects the session for each guard. After a failure it may be called again.
     *
     * @param home as for {@link SessionFence#pass}
     */
    void establish(List<TermSessions> guards, @Nullable String home) throws SQLException {
        try {
            for (TermSessions guard : guards) {
                guard.requireNoRefusal();
                if (!guard.isLifted()) {
                    SessionUse use = protect(guard, home);
                    if (use != null) {
                        isNeeded |= use != SessionUse.REPLICA;
                        guard.options.observer().accept(borrowing.source(), use);
                    }
                }
            }
        } catch (SQLFeatureNotSupportedException reason) {
            if (!borrowing.isShared()) {
                throw SessionFence.unfit(reason);
            }
        } catch (SQLException | RuntimeException failure) {
            hasFailed = true;
            throw failure;
        }
    }

    /** Returns null for the session of a shared thread that cannot be fenced, which then stays as it is. */
    private @Nullable SessionUse protect(TermSessions guard, @Nullable String home) throws SQLException {
        if (ReadOnlySession.includes(login)) {
            return SessionUse.READ_ONLY;
        }
        MarkedSession known = guard.known(physical);
        if (known != null) {
            if (known.adopt(borrowing.connection())) {
                marks.put(guard, known);
            }
            return SessionUse.FENCED;
        }
        Verdict verdict = guard.pass(borrowing, home);
        if (verdict instanceof Verdict.Marked marked) {
            MarkedSession added = guard.add(borrowing, physical, login, marked.mark());
            if (added != null) {
                marks.put(guard, added);
            }
            return SessionUse.FENCED;
        } else if (verdict instanceof Verdict.Unprivileged unprivileged) {
            if (borrowing.isShared()) {
                return null;
            }
            readOnly = ReadOnlySession.begin(borrowing.connection(), login, unprivileged.lack());
            return SessionUse.READ_ONLY;
        }
        return SessionUse.REPLICA;
    }

    /**
     * Returns true if a statement may be sent now, and false if the driver has left a replica, so that the new session
     * has to be examined.
     *
     * @throws SQLException if the driver has replaced a protected session
     */
    boolean holds() throws SQLException {
        if (isReplaced() && isNeeded && driver.session() != replica) {
            throw new SQLNonTransientConnectionException(
                    "the guarded session has ended, and the job must not go on in another one that the driver opens:"
                            + " borrow a new connection",
                    "08003");
        }
        if (readOnly != null) {
            readOnly.renew();
        }
        return isNeeded || !isReplaced();
    }

    private boolean isReplaced() {
        return driver.session() != login || DriverInternals.hasLeft(borrowing.connection(), physical);
    }

    /**
     * Returns whether this protection has to be released before {@code setReadOnly}, and established again afterwards.
     * That call can lead the driver to another server, and can end the session's read-only mode.
     */
    boolean yieldsToSetReadOnly() throws SQLException {
        boolean isAffected = readOnly != null || driver.followsReadOnly();
        return !isNeeded || (isAffected && !isReplaced() && !SessionFence.isInTransaction(physical));
    }

    /** Calls {@code setReadOnly} while the session stays protected. Some drivers allow that within a transaction. */
    void setReadOnly(boolean isReadOnly) throws SQLException {
        boolean wasProtected = !isReplaced();
        if (readOnly != null) {
            readOnly.changesInTransaction();
        }
        borrowing.connection().setReadOnly(isReadOnly);
        if (isReadOnly && wasProtected && driver.followsReadOnly()) {
            replica = driver.session();
        }
    }

    /** Returns the exception to throw for a failure of the job's statement. */
    SQLException explained(SQLException failure) {
        return readOnly == null ? failure : readOnly.explained(failure);
    }

    /** Leaves the session as it was before the borrowing, or discards it. Never throws. */
    void release(boolean hasChosenSchema) {
        marks.forEach((guard, session) -> guard.release(session, hasChosenSchema));
        boolean isRestored = readOnly == null || (readOnly.end() && !isReplaced());
        if (hasFailed || !isRestored) {
            PoolEviction.discard(borrowing.connection(), physical, borrowing.source());
        }
        resumeReconnection.run();
    }
}

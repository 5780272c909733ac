package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The statements with which one kind of database marks sessions, finds the marked ones, and ends them. A mark names a
 * fence and a stamp of its {@link FenceVersion}, and vanishes with its session. Connections have auto-commit on, unless
 * a method says otherwise. Implementations have no state.
 */
public interface SessionMarks {
    /** What the removal of a mark has found: whether the session still had it, and the session's current schema. */
    record Removal(boolean wasMarked, String schema) {}

    /**
     * Marks the session if the fence row meets the condition, and still meets it once other sessions can see the mark.
     * Otherwise returns null, and leaves no mark.
     */
    @Nullable
    SessionMark markIf(FenceTable table, Sql condition) throws SQLException;

    /**
     * As {@link #markIf}, but within an open transaction, which stays unchanged. Also returns null if the session
     * cannot be marked within its transaction.
     */
    default @Nullable SessionMark markInTransactionIf(FenceTable table, Sql condition) throws SQLException {
        return null;
    }

    /**
     * Marks this connection's session for the same fence and stamp as another session's mark. This method reads no
     * table, and may run in a transaction.
     */
    SessionMark copy(Connection connection, SessionMark other) throws SQLException;

    /** Removes a mark. A transaction may be open. */
    Removal unmark(Connection connection, SessionMark mark) throws SQLException;

    /** Whether {@link #unmark} would begin a transaction if auto-commit were off. */
    default boolean unmarksInTransaction() {
        return true;
    }

    /**
     * Sets the session's isolation level on databases where the level can make single statements fail, and returns the
     * previous level.
     */
    default String replaceIsolation(Connection connection, String level) throws SQLException {
        return level;
    }

    /**
     * Sets whether the session's transactions are read-only by default, and returns the previous setting. The result is
     * empty if the database has no such setting.
     */
    default Optional<Boolean> replaceReadOnly(Connection connection, boolean isReadOnly) throws SQLException {
        return Optional.empty();
    }

    /**
     * Keeps a session that is in a transaction from writing, and returns whether the session's transactions are
     * read-only by default. The result is empty if the database cannot do that.
     */
    default Optional<Boolean> forbidWritesOfTransaction(Connection connection) throws SQLException {
        return Optional.empty();
    }

    /** Returns false if tables are closed to all but their creator by default, and this login may write no table. */
    default boolean mayOwnTables(Connection connection) throws SQLException {
        return true;
    }

    /** Whether the server shows that this login may write the application's tables, and may not create the guard's. */
    default boolean writesButCannotCreate(Connection connection) throws SQLException {
        return false;
    }

    /** Returns a text that is the same for two sessions only if they find the same fence with the same rights. */
    String identity(Connection connection) throws SQLException;

    /** Returns the ids of the other sessions whose marks have this stamp. */
    List<Long> holders(FenceTable table, long stamp) throws SQLException;

    /**
     * Ends the sessions whose marks have this stamp. Returns an empty optional on success, and otherwise the reason and
     * a remedy.
     */
    Optional<String> end(FenceTable table, long stamp) throws SQLException;

    /** Returns the other schemas of the database whose fence of this name may have sessions or transactions now. */
    default List<String> otherHomes(FenceTable table) throws SQLException {
        return List.of();
    }

    /** Returns the schema in which the session finds the fence or would create it. A transaction may be open. */
    @Nullable
    String home(Connection connection) throws SQLException;

    /** Whether the server that answers takes no writes, or has made this login read-only. A transaction may be open. */
    boolean isReplica(Connection connection) throws SQLException;

    /** Returns why a successor could not find or end all marked sessions of this server; empty if it could. */
    Optional<String> flaw(Connection connection) throws SQLException;

    /**
     * Returns the id of the server session that runs this query, which reveals whether a proxy switches sessions. The
     * result is empty if the database cannot be behind a proxy. A transaction may be open.
     */
    Optional<Long> sessionId(Connection connection) throws SQLException;

    /**
     * Whether a connection is seen to keep its session while it is idle, which it does not behind a pooler in
     * transaction mode. The result is true if the database offers no way to see that.
     */
    default boolean keepsSessionWhileIdle(Connection idle, Connection other) throws SQLException {
        return true;
    }
}

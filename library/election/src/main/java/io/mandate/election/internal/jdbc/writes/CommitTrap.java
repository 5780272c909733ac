package io.mandate.election.internal.jdbc.writes;

import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Makes PostgreSQL refuse any commit within a multi-statement text (a script), however the commit is written. A commit
 * runs the query of each cursor {@code WITH HOLD}, and this class declares such a cursor with a query that fails. That
 * needs no privilege, and leaves nothing in the session. On other databases this class does nothing. Confined to the
 * transaction's thread.
 */
public final class CommitTrap implements AutoCloseable {
    private static final String CURSOR = "mandate_commit_trap";

    /**
     * A setting that does not exist, so that the cursor's query fails. The server's error message contains this name in
     * every language.
     */
    private static final String SETTING = "mandate.script_may_not_commit";

    private final Connection connection;
    private boolean isSet;

    /** Sets the trap in the connection's transaction, if it is wanted. */
    public CommitTrap(Connection connection, boolean isWanted) throws SQLException {
        this.connection = connection;
        this.isSet = isWanted && PostgresServer.showsLocksTo(connection) && set();
    }

    /**
     * Declares the cursor, and returns false if the transaction is aborted. That is not an error, because a script may
     * still roll the transaction back to a savepoint.
     */
    private boolean set() throws SQLException {
        try {
            execute("DECLARE " + CURSOR + " CURSOR WITH HOLD FOR SELECT current_setting('" + SETTING + "')");
            return true;
        } catch (SQLException failure) {
            if (SqlFailures.isOfAbortedTransaction(failure)) {
                return false;
            }
            throw failure;
        }
    }

    /**
     * Whether the trap has made a statement fail because the statement tried to commit. The server has then rolled the
     * transaction back.
     */
    public static boolean hasCaught(SQLException failure) {
        return String.valueOf(failure.getMessage()).contains(SETTING);
    }

    /**
     * Closes the cursor if it still exists. If the script has rolled back, the cursor is already gone. If the script
     * has failed, the trap stays {@linkplain #isSet set}. A rollback to a savepoint of the script keeps the cursor, so
     * the caller then has to close the trap again.
     */
    @Override
    public void close() throws SQLException {
        Sql count = Sql.of("/*NO LOAD BALANCE*/ SELECT count(*) FROM pg_catalog.pg_cursors WHERE name = ?", CURSOR);
        try {
            if (isSet && count.number(connection) > 0) {
                execute("CLOSE " + CURSOR);
            }
            isSet = false;
        } catch (SQLException failure) {
            if (!SqlFailures.isOfAbortedTransaction(failure)) {
                throw failure;
            }
        }
    }

    public boolean isSet() {
        return isSet;
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}

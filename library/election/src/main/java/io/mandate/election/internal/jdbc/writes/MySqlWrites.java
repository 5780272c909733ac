package io.mandate.election.internal.jdbc.writes;

import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Asks MySQL or MariaDB whether a transaction has written, by comparing the session's status counters. The server
 * counts every statement that changes rows, even within a stored function or after a prefix such as {@code SET
 * STATEMENT}.
 */
final class MySqlWrites implements WriteProbe {
    private static final Sql COUNTERS = Sql.of("SHOW SESSION STATUS WHERE Variable_name IN ('Com_insert',"
            + " 'Com_insert_select', 'Com_update', 'Com_update_multi', 'Com_delete', 'Com_delete_multi',"
            + " 'Com_replace', 'Com_replace_select', 'Com_load')");

    /**
     * For each URL, whether connections reach the server without a proxy. Behind a proxy the counters are useless,
     * because two queries may go to different sessions.
     */
    private static final Recent<String, Boolean> IS_DIRECT = new Recent<>(256);

    private final Connection connection;
    private final List<String> before;

    private MySqlWrites(Connection connection) throws SQLException {
        this.connection = connection;
        this.before = counters();
    }

    static WriteProbe of(Connection connection) throws SQLException {
        String url = MySqlSession.url(connection);
        Boolean isDirect = IS_DIRECT.get(url);
        if (isDirect == null) {
            // Add 0, because ProxySQL answers a bare CONNECTION_ID() itself.
            Long id = Sql.of("SELECT 0 + CONNECTION_ID()").number(connection);
            isDirect = id.equals(DriverInternals.idAtLogin(connection));
            IS_DIRECT.put(url, isDirect);
        }
        return isDirect ? new MySqlWrites(connection) : NONE;
    }

    /**
     * Always returns false, because a procedure can commit, and a write could wait for a row that the job's own
     * transaction has locked.
     */
    @Override
    public boolean prepareTrial() {
        return false;
    }

    @Override
    public boolean hasWritten() throws SQLException {
        return !counters().equals(before);
    }

    private List<String> counters() throws SQLException {
        return COUNTERS.rows(connection, Sql.UNTIMED, row -> row.getString(2));
    }
}

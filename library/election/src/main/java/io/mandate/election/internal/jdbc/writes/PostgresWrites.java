package io.mandate.election.internal.jdbc.writes;

import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Asks PostgreSQL whether a transaction has written. A transaction gets its id at its first write, but also for a row
 * lock, a sequence or a temporary table. So the transaction's locks decide: a real write holds a stronger lock than
 * {@code FOR UPDATE} does, on a permanent relation that is not a sequence.
 */
final class PostgresWrites implements WriteProbe {
    /** The first major version of PostgreSQL that can report whether a transaction has an id. */
    private static final int VERSION_MIN = 10;

    /**
     * Lists the relations that are locked for a write; a dropped relation has no row in the catalogue. If a query has
     * dropped it, and the transaction has created a temporary table, it is taken for such a table. Reading a large
     * object takes such a lock too, so for large objects the tuple counters decide. A row with relation 0 says that the
     * transaction has an id. Without an id, the locks are read only after a statement that {@link #prepareTrial} has
     * announced, which may have written to a foreign table. The SQL comment keeps Pgpool-II from asking a standby.
     */
    private static final String LOCKED = """
            /*NO LOAD BALANCE*/ SELECT 0::bigint, false WHERE txid_current_if_assigned() IS NOT NULL UNION ALL
            SELECT relation::bigint, COALESCE(relpersistence = 't' OR relkind = 'S', ? = 0 AND EXISTS (
                SELECT FROM pg_catalog.pg_locks WHERE pid = pg_backend_pid() AND locktype = 'object'
                AND classid = 'pg_catalog.pg_namespace'::regclass AND objid = pg_my_temp_schema()))
            FROM pg_catalog.pg_locks LEFT JOIN pg_catalog.pg_class c ON c.oid = relation
            WHERE (? > 0 OR txid_current_if_assigned() IS NOT NULL) AND pid = pg_backend_pid()
            AND locktype = 'relation' AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'SIReadLock')
            AND (relation NOT IN (2613, 2683) OR pg_stat_get_xact_tuples_inserted(2613)
                + pg_stat_get_xact_tuples_updated(2613) + pg_stat_get_xact_tuples_deleted(2613) > 0)""";

    /**
     * The query that {@link #prepareTrial} runs. It limits the wait for locks, because a write may need a row that the
     * job's own transaction has locked, and the server cannot see that deadlock. It also lists the temporary relations,
     * because the coming statement may drop them.
     */
    private static final Sql BEFORE_TRIAL = Sql.of("""
            /*NO LOAD BALANCE*/ SELECT 0::bigint, txid_current_if_assigned() IS NULL
            FROM set_config('lock_timeout', '2s', true) UNION ALL
            SELECT oid::bigint, false FROM pg_catalog.pg_class
            WHERE pg_my_temp_schema() <> 0 AND relpersistence = 't'""");

    private record Row(long relation, boolean flag) {}

    private final Connection connection;
    private final Set<Long> harmless = new HashSet<>();

    /** Whether {@link #prepareTrial} was called for the latest statement, which is therefore not a plain query. */
    private boolean isAfterTrial;

    /** Whether the transaction had no id when {@link #prepareTrial} was last called. */
    private boolean trialHadNoId;

    private PostgresWrites(Connection connection) {
        this.connection = connection;
    }

    static WriteProbe of(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion() >= VERSION_MIN
                        && PostgresServer.showsLocksTo(connection)
                ? new PostgresWrites(connection)
                : NONE;
    }

    @Override
    public boolean prepareTrial() throws SQLException {
        isAfterTrial = true;
        for (Row row : rows(BEFORE_TRIAL)) {
            if (row.relation == 0) {
                trialHadNoId = row.flag;
            } else {
                harmless.add(row.relation);
            }
        }
        return true;
    }

    @Override
    public boolean hasWritten() throws SQLException {
        long trials = isAfterTrial ? 1 : 0;
        List<Row> locked = rows(Sql.of(LOCKED, trials, trials));
        // A change of the catalogue alone, such as GRANT, keeps no lock, and shows only by a new transaction id.
        boolean hasUnexplainedId = isAfterTrial && trialHadNoId && locked.equals(List.of(new Row(0, false)));
        isAfterTrial = false;
        locked.stream().filter(Row::flag).forEach(row -> harmless.add(row.relation));
        return hasUnexplainedId
                || locked.stream().anyMatch(row -> row.relation != 0 && !harmless.contains(row.relation));
    }

    /** Runs the query. Returns no rows for an aborted transaction, which cannot commit any write. */
    private List<Row> rows(Sql query) throws SQLException {
        try {
            return query.rows(connection, Sql.UNTIMED, row -> new Row(row.getLong(1), row.getBoolean(2)));
        } catch (SQLException failure) {
            if (SqlFailures.isOfAbortedTransaction(failure)) {
                return List.of();
            }
            throw failure;
        }
    }
}

package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardedWork;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The results of operations, numbered for each resource in their order. Every method runs in a transaction that holds
 * the resource's row of the {@link FenceTable}: so no two transactions see the same last number, and each sees
 * everything recorded before.
 */
final class OperationTable {
    static final String NAME = "mandate_operation";

    /**
     * How many rows one operation deletes at most: more than the one it adds, so that a backlog shrinks, and few enough
     * to be fast.
     */
    static final int PURGE_MAX = 100;

    /** H2 in Oracle's mode makes NULL of an empty result, which the column refuses. No result has this character. */
    private static final String EMPTY_ON_H2 = "\0";

    private final GuardSchema schema;
    private final String resource;
    private final Duration retentionAge;
    private final int retentionCount;

    OperationTable(JdbcGuardOptions options, GuardSchema schema) {
        this.schema = schema;
        this.resource = options.resource();
        this.retentionAge = options.retentionAge();
        this.retentionCount = options.retentionCount();
    }

    /** The result of an operation, which is run and recorded unless it was before. */
    String unlessDone(Connection connection, Term term, String operationId, GuardedWork<Connection, String> operation)
            throws Exception {
        Found found = find(connection, operationId);
        if (found.result() != null) {
            return found.result();
        }
        String result = Guard.requireResult(operationId, operation.run(connection));
        record(connection, operationId, result, term.token(), found);
        return result;
    }

    /**
     * What the table has before an operation runs.
     *
     * @param result of the operation, if it was done before
     * @param nowMillis by the database's clock, because those of two leaders' machines may differ
     * @param first number of the oldest row; 0 if there is none
     * @param last number of the latest row; 0 if there is none
     */
    private record Found(@Nullable String result, long nowMillis, long first, long firstMillis, long last) {}

    /** Selects from the fence's row, which is always there: not every database has a SELECT without a table. */
    private Found find(Connection connection, String operationId) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        String table = schema.table(connection, NAME);
        String ofResource = " FROM " + table + FenceTable.whereResource(connection);
        String sql = "SELECT " + dialect.now()
                + ", (SELECT MIN(operation_number)" + ofResource + ")"
                + ", (SELECT recorded_millis" + ofResource
                + " AND operation_number = (SELECT MIN(operation_number)" + ofResource + "))"
                + ", (SELECT MAX(operation_number)" + ofResource + ")"
                + ", o.operation_id, o.result FROM " + schema.table(connection, FenceTable.NAME) + " f LEFT JOIN "
                + table + " o ON o." + dialect.resource() + " = ? AND o.operation_id = ? WHERE f."
                + dialect.resource() + " = ?";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int parameter = 1; parameter <= 7; parameter++) {
                statement.setString(parameter, parameter == 6 ? operationId : resource);
            }
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new SQLTransactionRollbackException(
                            "the transaction has lost the fence of " + resource + " by a rollback: run it again",
                            SqlFailures.SERIALIZATION_FAILURE);
                }
                return new Found(
                        result(dialect, operationId, row.getString(5), row.getString(6)),
                        dialect.millis(row, 1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4));
            }
        } catch (SQLException failure) {
            throw SqlFailures.ofTable(table, failure);
        }
    }

    private @Nullable String result(Dialect dialect, String id, @Nullable String foundId, @Nullable String stored)
            throws SQLException {
        if (foundId == null) {
            return null;
        }
        // Settings of a session or a driver can make these two compare loosely, whatever the table says.
        if ((dialect == Dialect.SQL_SERVER || dialect == Dialect.ORACLE) && !foundId.equals(id)) {
            throw new SQLException("the database takes operation '" + id + "' of " + resource + " for '" + foundId
                    + "', which was done before: give " + NAME + " a binary collation, and do not set"
                    + " NLS_COMP=LINGUISTIC or sendStringParametersAsUnicode=false");
        }
        return stored == null || stored.equals(EMPTY_ON_H2) ? "" : stored;
    }

    /** Records an operation that was not found, and deletes some that are past their retention. */
    private void record(Connection connection, String operationId, String result, long token, Found before)
            throws SQLException {
        String table = schema.table(connection, NAME);
        Dialect dialect = Dialect.of(connection);
        String sql = "INSERT INTO " + table + " (" + dialect.resource()
                + ", operation_id, operation_number, token, recorded_millis, result) VALUES (?, ?, ?, ?, ?, "
                + (dialect == Dialect.H2 ? "COALESCE(?, CHR(0))" : "?") + ")";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, resource);
            statement.setString(2, operationId);
            statement.setLong(3, before.last() + 1);
            statement.setLong(4, token);
            statement.setLong(5, before.nowMillis());
            statement.setString(6, result);
            statement.executeUpdate();
        }
        purge(connection, table, before);
    }

    private void purge(Connection connection, String table, Found before) throws SQLException {
        if (before.first() == 0) {
            return;
        }
        long tooMany = before.last() + 1 - retentionCount;
        long tooOldMillis = before.nowMillis() - retentionAge.toMillis();
        if (before.first() > tooMany && before.firstMillis() >= tooOldMillis) {
            return;
        }
        String sql = "DELETE FROM " + table + FenceTable.whereResource(connection)
                + " AND operation_number < ? AND (operation_number <= ? OR recorded_millis < ?)";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, resource);
            statement.setLong(2, before.first() + PURGE_MAX);
            statement.setLong(3, tooMany);
            statement.setLong(4, tooOldMillis);
            statement.executeUpdate();
        }
    }
}

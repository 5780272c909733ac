package io.mandate.election.internal.jdbc.fence.operations;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.TableDefinitions;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The SQL statements on one resource's rows of {@value #NAME}, on one connection. The table records the id and result
 * of each completed {@code once} operation, numbered consecutively for each resource. The transaction has locked the
 * resource's fence row, so no two transactions assign the same number.
 *
 * <p>If the guard's tables were vacuumed while empty, PostgreSQL plans full scans of them until their next ANALYZE.
 *
 * @param name the table's name, as written in SQL
 */
public record OperationTable(FenceTable fence, String name) {
    public static final String NAME = TableDefinitions.OPERATIONS;

    /**
     * Stands for an empty result on H2, whose Oracle mode turns an empty string into NULL, which the column refuses. No
     * real result contains this character.
     */
    private static final String EMPTY_ON_H2 = "\0";

    /**
     * The result of the lookup that precedes an operation.
     *
     * @param result the operation's recorded result; null if the operation has not been recorded
     * @param nowMillis the current time by the database's clock, because the clocks of two leaders' machines may differ
     * @param first the operation number of the resource's oldest row; 0 if there is none
     * @param firstMillis the oldest row's {@code recorded_millis}, which includes its {@link Retention}
     * @param last the operation number of the resource's latest row; 0 if there is none
     */
    public record Found(@Nullable String result, long nowMillis, long first, long firstMillis, long last) {}

    Connection connection() {
        return fence.connection();
    }

    Dialect dialect() {
        return fence.dialect();
    }

    String resource() {
        return fence.resource();
    }

    /** Returns the FROM and WHERE clauses that select the resource's rows. */
    Sql rows() {
        return Sql.of(" FROM " + name + " WHERE " + dialect().resource() + " = ?", resource());
    }

    public Found find(String operationId) throws SQLException {
        Sql query = PostgresServer.has(fence) ? findingByOrder(operationId) : finding(operationId);
        List<Found> found = query.rows(
                connection(),
                Sql.UNTIMED,
                row -> new Found(
                        result(row, 5, operationId),
                        dialect().millis(row, 1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4)));
        if (found.isEmpty()) {
            throw new SQLTransactionRollbackException(
                    "the transaction has lost the fence of " + resource() + " by a rollback: run it again",
                    SqlFailures.SERIALIZATION_FAILURE);
        }
        return found.get(0);
    }

    /** Replaces the result of a recorded operation by one that is not empty. */
    public void setResult(String operationId, String result) throws SQLException {
        Sql.of(
                        "UPDATE " + name + " SET result = ? WHERE " + dialect().resource()
                                + " = ? AND operation_id = ?",
                        result,
                        resource(),
                        operationId)
                .write(connection(), Sql.UNTIMED);
    }

    Sql inserting(String operationId, long number, long token, long recordedMillis, String result) {
        return Sql.of("INSERT INTO " + name + " (" + dialect().resource())
                .plus(", operation_id, operation_number, token, recorded_millis, result)")
                .plus(" VALUES (?, ?, ?, ?, ?, ", resource(), operationId, number, token, recordedMillis)
                .plus(resultValue() + ")", result);
    }

    /**
     * Returns the SQL placeholder for an operation's result. It keeps an empty result from becoming NULL, which the
     * column refuses: some modes of H2 and MariaDB turn an empty parameter into NULL.
     */
    String resultValue() {
        return switch (dialect()) {
            case H2 -> "COALESCE(?, CHR(0))";
            case MYSQL -> "COALESCE(?, " + Sql.EMPTY_ON_MYSQL + ")";
            default -> "?";
        };
    }

    /** Reads the result from the columns {@code operation_id, result, resource}; null if no operation was found. */
    @Nullable
    String result(ResultSet row, int column, String operationId) throws SQLException {
        String foundId = row.getString(column);
        String stored = row.getString(column + 1);
        if (foundId == null) {
            return null;
        }
        requireSame(operationId, foundId, row.getString(column + 2));
        return stored == null || stored.equals(EMPTY_ON_H2) ? "" : stored;
    }

    /**
     * Returns the lookup query for databases other than PostgreSQL. It selects from the fence's row, which always
     * exists, because not every database has a SELECT without a table.
     */
    private Sql finding(String operationId) {
        String resource = dialect().resource();
        return Sql.of("SELECT " + dialect().now() + ", oldest.operation_number, oldest.recorded_millis,")
                .plus(" (SELECT MAX(operation_number)")
                .plus(rows())
                .plus("), o.operation_id, o.result, o." + resource + " FROM " + fence.name() + " f")
                .plus(" LEFT JOIN " + name + " oldest ON oldest." + resource + " = ?", resource())
                .plus(" AND oldest.operation_number = (SELECT MIN(operation_number)")
                .plus(rows())
                .plus(") LEFT JOIN " + name + " o ON o." + resource + " = ?", resource())
                .plus(" AND o.operation_id = ? WHERE f." + resource + " = ?", operationId, resource());
    }

    /**
     * Returns the lookup query for PostgreSQL, which reuses a plan that it has made for the average resource. If the
     * average resource has one operation, that plan may use either index, and the wrong index reads all operations of a
     * large resource. ORDER BY with LIMIT forces the right index. OFFSET hides the resource's name from the planner,
     * which would otherwise plan each call anew, and planning takes three times as long as the query.
     */
    private Sql findingByOrder(String operationId) {
        return Sql.of(
                "SELECT CURRENT_TIMESTAMP, oldest.*, (SELECT operation_number FROM " + name
                        + " WHERE resource = given.name ORDER BY operation_number DESC LIMIT 1), o.*"
                        + " FROM (SELECT ? AS name, ? AS id OFFSET 0) given"
                        + " LEFT JOIN LATERAL (SELECT operation_number, recorded_millis FROM " + name
                        + " WHERE resource = given.name ORDER BY operation_number LIMIT 1) oldest ON true"
                        + " LEFT JOIN LATERAL (SELECT operation_id, result, resource FROM " + name
                        + " WHERE resource = given.name AND operation_id >= given.id ORDER BY operation_id LIMIT 1) o"
                        + " ON o.operation_id = given.id",
                resource(),
                operationId);
    }

    /**
     * Throws unless the row that was found has exactly this id and resource. A table's collation, or a setting of the
     * session or the driver, can make different strings compare as equal. Trailing spaces are ignored, because CHAR
     * columns add them.
     */
    private void requireSame(String id, String foundId, String foundResource) throws SQLException {
        if (foundId.stripTrailing().equals(id) && foundResource.stripTrailing().equals(resource())) {
            return;
        }
        String remedy = switch (dialect()) {
            case MYSQL -> "run 'ALTER TABLE " + name + " CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin'";
            case SQL_SERVER, ORACLE ->
                "give " + NAME + " a binary collation, and do not set NLS_COMP=LINGUISTIC or"
                        + " sendStringParametersAsUnicode=false";
            default -> "give " + NAME + " a binary collation";
        };
        throw new SQLException("the database takes operation '" + id + "' of " + resource() + " for '" + foundId
                + "' of " + foundResource + ", a different operation that was done before: " + remedy);
    }
}

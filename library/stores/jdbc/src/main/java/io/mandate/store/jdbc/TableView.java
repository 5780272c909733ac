package io.mandate.store.jdbc;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the store's table with plain queries, for displays such as the console. Unlike {@link CheckedTable}, it never
 * creates the table, writes or changes the session, so it also works on a standby and with only the SELECT privilege.
 * Immutable.
 */
record TableView(String table, Duration limit) {
    /** The row limit of a query, which exceeds the possible number of records of one kind. */
    private static final int ROWS_MAX = 100_000;

    private interface Row {
        void take(ResultSet row) throws SQLException;
    }

    /** Reads records without any write, for {@link CasStore#peek}. */
    List<VersionedRecord> peek(Connection connection, List<String> names) throws SQLException {
        Map<String, VersionedRecord> found = new HashMap<>();
        select(
                connection,
                "name, version, content",
                "name IN (?" + ", ?".repeat(names.size() - 1) + ")",
                names,
                row -> {
                    String name = row.getString(1);
                    String version = row.getString(2);
                    found.put(name, new VersionedRecord(new String(row.getBytes(3), StandardCharsets.UTF_8), version));
                });
        return names.stream()
                .map(name -> found.getOrDefault(name, VersionedRecord.ABSENT))
                .toList();
    }

    /** Lists the records with this prefix without any write, for {@link CasStore#list}. */
    Map<String, String> list(Connection connection, String prefix) throws SQLException {
        Map<String, String> versions = new HashMap<>();
        select(
                connection,
                "name, version",
                "name LIKE ?",
                List.of(prefix + "%"),
                row -> versions.put(row.getString(1), row.getString(2)));
        return versions;
    }

    private void select(Connection connection, String columns, String where, List<String> parameters, Row each)
            throws SQLException {
        NetworkTimeout.run(connection, Math.toIntExact(limit.toMillis() + Requests.ABORT_MILLIS), limited -> {
            Dialect dialect = Dialect.of(limited);
            String text = "SELECT " + columns + " FROM " + dialect.inSql(table) + " WHERE " + where;
            try (PreparedStatement statement = RecordTable.prepare(limited, dialect, text, limit)) {
                statement.setMaxRows(ROWS_MAX);
                for (int i = 0; i < parameters.size(); i++) {
                    statement.setString(i + 1, parameters.get(i));
                }
                try (ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        each.take(rows);
                    }
                }
                return true;
            } catch (SQLException failure) {
                if (!SqlFailures.isOfDefinition(failure)) {
                    throw failure;
                }
                throw new StoreException(
                        "table " + table + " cannot be read (" + failure.getMessage() + "): "
                                + (SqlFailures.isMissingTable(failure)
                                        ? "the first election creates it; until then, check the database and the schema"
                                        : "the user needs the right to SELECT from it"),
                        failure);
            }
        });
    }
}

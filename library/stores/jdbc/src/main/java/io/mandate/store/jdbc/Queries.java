package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Runs small SQL statements, such as queries of server settings. All values are returned as strings, and NULL as an
 * empty string.
 */
final class Queries {
    private Queries() {}

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Runs a query, and returns the first column of its first row, or an empty string if there is no row. */
    static String text(Connection connection, String sql, String... parameters) throws SQLException {
        List<List<String>> rows = rows(connection, sql, parameters);
        return rows.isEmpty() ? "" : rows.getFirst().getFirst();
    }

    static List<List<String>> rows(Connection connection, String sql, String... parameters) throws SQLException {
        if (parameters.length == 0) {
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(sql)) {
                return texts(rows);
            }
        }
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            try (ResultSet rows = statement.executeQuery()) {
                return texts(rows);
            }
        }
    }

    private static List<List<String>> texts(ResultSet rows) throws SQLException {
        int columns = rows.getMetaData().getColumnCount();
        List<List<String>> all = new ArrayList<>();
        while (rows.next()) {
            List<String> row = new ArrayList<>();
            for (int column = 1; column <= columns; column++) {
                row.add(Objects.requireNonNullElse(rows.getString(column), ""));
            }
            all.add(row);
        }
        return all;
    }
}

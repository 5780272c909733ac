package io.mandate.verify.bank.plan;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Runs statements, and gives their answers as text. */
public final class Sql {
    private Sql() {}

    /** Returns the statement's rows, or none if it is no query. */
    public static List<List<String>> run(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int index = 0; index < parameters.length; index++) {
                statement.setObject(index + 1, parameters[index]);
            }
            return statement.execute() ? rows(statement.getResultSet()) : List.of();
        }
    }

    /** Returns the first value of a query. */
    public static long number(Connection connection, String sql, Object... parameters) throws SQLException {
        return Long.parseLong(run(connection, sql, parameters).get(0).get(0));
    }

    private static List<List<String>> rows(ResultSet found) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        while (found.next()) {
            List<String> row = new ArrayList<>();
            for (int column = 1; column <= found.getMetaData().getColumnCount(); column++) {
                row.add(String.valueOf(found.getString(column)));
            }
            rows.add(row);
        }
        return rows;
    }
}

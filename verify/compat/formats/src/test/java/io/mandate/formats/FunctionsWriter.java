package io.mandate.formats;

import io.mandate.formats.stores.Database;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;

/** Calls the SQL functions that are installed in a database, as the manual tells a program to. */
record FunctionsWriter(DataSource database) implements Writer {
    private static final String STALE = "MN001";

    @Override
    public String once(String term, String operationId, Function<Object, String> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            boolean isMySql = Database.isMySql(connection);
            String call = isMySql ? "CALL " : "SELECT ";
            execute(connection, call + (isMySql ? "mandate_begin" : "mandate_fence") + "('ledger', ?)", term);
            if (isFirst(connection, term, operationId)) {
                execute(
                        connection,
                        call + "mandate_result('ledger', ?, ?, ?)",
                        term,
                        operationId,
                        work.apply(connection));
            }
            String result = execute(
                    connection,
                    "SELECT result FROM mandate_operation WHERE resource = 'ledger' AND operation_id = ?",
                    operationId);
            if (isMySql) {
                execute(connection, "CALL mandate_commit()");
            }
            connection.commit();
            return result;
        } catch (SQLException failure) {
            if (STALE.equals(failure.getSQLState())) {
                return REFUSED;
            }
            throw failure;
        }
    }

    private static boolean isFirst(Connection connection, String term, String operationId) throws SQLException {
        if (!Database.isMySql(connection)) {
            return execute(connection, "SELECT mandate_once('ledger', ?, ?)::int", term, operationId)
                    .equals("1");
        }
        execute(connection, "CALL mandate_once('ledger', ?, ?, 7, @is_first)", term, operationId);
        return execute(connection, "SELECT @is_first").equals("1");
    }

    /** Returns the first value of the result, or an empty text. */
    private static String execute(Connection connection, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int index = 0; index < values.length; index++) {
                statement.setString(index + 1, values[index]);
            }
            if (!statement.execute()) {
                return "";
            }
            try (ResultSet row = statement.getResultSet()) {
                return row.next() ? Objects.toString(row.getString(1), "") : "";
            }
        }
    }
}

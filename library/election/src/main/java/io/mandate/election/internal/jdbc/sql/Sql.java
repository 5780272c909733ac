package io.mandate.election.internal.jdbc.sql;

import io.mandate.election.spi.jdbc.RowCount;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An SQL statement or fragment with its bind parameters, which are strings and longs. The JDBC guard concatenates and
 * executes its own statements with it.
 */
public record Sql(String text, List<Object> parameters) {
    /** Converts the current row of a result set to a value. */
    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /**
     * The timeout value that sets no timeout, for a statement that cannot wait for a lock. A timeout costs a timer in
     * most drivers.
     */
    public static final Duration UNTIMED = Duration.ZERO;

    /**
     * An expression for the empty string on MySQL and MariaDB. With MariaDB's {@code EMPTY_STRING_IS_NULL}, an empty
     * literal would be NULL.
     */
    public static final String EMPTY_ON_MYSQL = "SPACE(0)";

    private interface Execution<T> {
        T run(PreparedStatement statement) throws SQLException;
    }

    public static Sql of(String text, Object... parameters) {
        return new Sql(text, List.of(parameters));
    }

    public Sql plus(String more, Object... itsParameters) {
        return plus(of(more, itsParameters));
    }

    public Sql plus(Sql more) {
        List<Object> all = new ArrayList<>(parameters);
        all.addAll(more.parameters);
        return new Sql(text + more.text, all);
    }

    /** Returns the number of rows that were written. */
    public int write(Connection connection, Duration timeout) throws SQLException {
        RowCount count = Dialect.of(connection).rowCount();
        return run(connection, count.text(text), timeout, count::execute);
    }

    public <T> List<T> rows(Connection connection, Duration timeout, Reader<T> reader) throws SQLException {
        return run(connection, text, timeout, statement -> read(statement.executeQuery(), reader));
    }

    /**
     * Runs a query without a timeout, and returns its first value. The query must return a row, and must not wait for a
     * lock.
     */
    public long number(Connection connection) throws SQLException {
        return rows(connection, UNTIMED, row -> row.getLong(1)).get(0);
    }

    /**
     * Runs a text of several statements without a timeout, and returns the rows of all its queries. No statement may
     * wait for a lock.
     */
    public <T> List<T> rowsOfAll(Connection connection, Reader<T> reader) throws SQLException {
        return run(connection, text, UNTIMED, statement -> {
            List<T> rows = new ArrayList<>();
            // Fetch all rows at once. With PostgreSQL's defaultRowFetchSize, a query would be a cursor, which the next
            // statement may close.
            statement.setFetchSize(0);
            boolean hasRows = statement.execute();
            while (hasRows || statement.getUpdateCount() >= 0) {
                if (hasRows) {
                    rows.addAll(read(statement.getResultSet(), reader));
                }
                hasRows = statement.getMoreResults();
            }
            return rows;
        });
    }

    private static <T> List<T> read(ResultSet result, Reader<T> reader) throws SQLException {
        try (ResultSet row = result) {
            List<T> rows = new ArrayList<>();
            while (row.next()) {
                rows.add(reader.read(row));
            }
            return rows;
        }
    }

    private <T> T run(Connection connection, String sql, Duration timeout, Execution<T> execution) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                if (parameters.get(i) instanceof Long number) {
                    statement.setLong(i + 1, number);
                } else {
                    statement.setString(i + 1, (String) parameters.get(i));
                }
            }
            if (timeout.isZero()) {
                return execution.run(statement);
            }
            // Restore the query timeout afterwards, because H2 keeps it for the whole connection.
            int before = statement.getQueryTimeout();
            statement.setQueryTimeout((int) timeout.toSeconds());
            try {
                return NetworkDeadline.within(connection, timeout, () -> execution.run(statement));
            } finally {
                if (!statement.isClosed()) {
                    statement.setQueryTimeout(before);
                }
            }
        }
    }
}

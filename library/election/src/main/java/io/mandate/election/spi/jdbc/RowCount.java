package io.mandate.election.spi.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * How to learn the number of rows that a conditional write has changed. That number decides whether the write was
 * refused, so an answer without it is a failure, and never 0.
 */
public enum RowCount {
    /** As the driver reports it. */
    REPORTED(""),

    /** For SQL Server, which reports none under {@code SET NOCOUNT ON}, and also reports those of triggers. */
    SQL_SERVER("; SELECT @@ROWCOUNT"),

    /** For Spanner's GoogleSQL. With {@code auto_batch_dml}, its driver reports 1 without sending the statement. */
    THEN_RETURN(" THEN RETURN 1"),

    /** For Spanner's PostgreSQL, for the same reason. */
    RETURNING(" RETURNING 1");

    /** More results than triggers produce. */
    private static final int RESULTS_MAX = 10_000;

    private final String suffix;

    RowCount(String suffix) {
        this.suffix = suffix;
    }

    /** The text to prepare for an {@code INSERT} or {@code UPDATE}. */
    public String text(String write) {
        return write + suffix;
    }

    /**
     * Executes a statement that was prepared with {@link #text}, and returns how many rows it has changed.
     *
     * @throws SQLException also if the database does not tell; the statement may have taken effect then
     */
    public int execute(PreparedStatement statement) throws SQLException {
        int rows = switch (this) {
            case REPORTED -> statement.executeUpdate();
            case SQL_SERVER -> lastNumber(statement);
            case THEN_RETURN, RETURNING -> returnedRows(statement);
        };
        if (rows < 0) {
            throw new SQLException("the database has not told how many rows a statement changed, so it may have taken"
                    + " effect: turn off the setting of the driver or the session that suppresses counts of rows");
        }
        return rows;
    }

    /** Reads all results, because an error may be in any of them. */
    private static int lastNumber(PreparedStatement statement) throws SQLException {
        int number = -1;
        boolean hasRows = statement.execute();
        for (int results = 0; results < RESULTS_MAX; results++) {
            if (hasRows) {
                try (ResultSet row = statement.getResultSet()) {
                    number = row.next() && row.getObject(1) instanceof Integer value ? value : -1;
                }
            } else if (statement.getUpdateCount() == -1) {
                return number;
            }
            hasRows = statement.getMoreResults();
        }
        return -1;
    }

    private static int returnedRows(PreparedStatement statement) throws SQLException {
        int rows = 0;
        try (ResultSet returned = statement.executeQuery()) {
            while (returned.next()) {
                rows++;
            }
        }
        return rows;
    }
}

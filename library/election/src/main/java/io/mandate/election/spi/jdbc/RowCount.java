package io.mandate.election.spi.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * A way to find out how many rows a conditional write has changed. The number decides whether the write was refused, so
 * a missing count is reported as a failure, and never as 0.
 *
 * @apiNote For integrations.
 */
public enum RowCount {
    /** Uses the update count that the driver reports. */
    REPORTED(""),

    /**
     * Selects the count after the write. This is for SQL Server, which reports no count under {@code SET NOCOUNT ON},
     * and also reports the counts of triggers.
     */
    SQL_SERVER("; SELECT @@ROWCOUNT"),

    /**
     * Counts the rows that {@code THEN RETURN} returns. This is for Spanner's GoogleSQL dialect: with
     * {@code auto_batch_dml}, Spanner's driver reports 1 without sending the statement.
     */
    THEN_RETURN(" THEN RETURN 1"),

    /**
     * Counts the rows that {@code RETURNING} returns. This is for Spanner's PostgreSQL dialect, for the same reason as
     * {@link #THEN_RETURN}.
     */
    RETURNING(" RETURNING 1");

    /** The limit of results to read for one statement. Triggers produce fewer. */
    private static final int RESULTS_MAX = 10_000;

    private final String suffix;

    RowCount(String suffix) {
        this.suffix = suffix;
    }

    /** Returns the SQL to prepare for the given {@code INSERT} or {@code UPDATE}. */
    public String text(String write) {
        return write + suffix;
    }

    /**
     * Executes a statement that was prepared with {@link #text}, and returns how many rows the statement has changed.
     *
     * @throws SQLException if the statement fails, or if the database reports no count; in the latter case the
     *     statement may have taken effect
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

    /**
     * Returns the number in the statement's last result set, or -1 if there is none. Reads all results, because an
     * error may be in any of them.
     */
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

package io.mandate.election.internal.sql;

import io.mandate.election.spi.jdbc.RowCount;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The databases whose differences matter to a guard. */
public enum Dialect {
    POSTGRESQL,
    /** Only {@link #exactlyOf} tells it from PostgreSQL. */
    COCKROACHDB,
    H2,
    /** MariaDB too. */
    MYSQL,
    SQL_SERVER,
    ORACLE,
    DB2,
    SQLITE,
    SPANNER,
    SPANNER_POSTGRESQL,
    OTHER;

    /** By the name that the driver reports, without a request. */
    public static Dialect of(Connection connection) throws SQLException {
        String product = String.valueOf(connection.getMetaData().getDatabaseProductName());
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "H2" -> H2;
            case "MySQL", "MariaDB" -> MYSQL;
            case "Microsoft SQL Server" -> SQL_SERVER;
            case "Oracle" -> ORACLE;
            case "SQLite" -> SQLITE;
            case "Google Cloud Spanner" -> SPANNER;
            case "Google Cloud Spanner PostgreSQL" -> SPANNER_POSTGRESQL;
            default -> product.startsWith("DB2") ? DB2 : OTHER;
        };
    }

    /** As {@link #of}, but asks a server that calls itself PostgreSQL. */
    public static Dialect exactlyOf(Connection connection) throws SQLException {
        Dialect named = of(connection);
        if (named != POSTGRESQL) {
            return named;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT version()")) {
            return row.next() && String.valueOf(row.getString(1)).contains("CockroachDB") ? COCKROACHDB : named;
        }
    }

    /** The column of the resource's name, which is a reserved word in Oracle. */
    public String resource() {
        return this == ORACLE ? "\"RESOURCE\"" : "resource";
    }

    /** The expression for the remainder of a division of integers. */
    public String remainder(String column, long divisor) {
        return this == SQL_SERVER || this == SQLITE
                ? "(" + column + " % " + divisor + ")"
                : "MOD(" + column + ", " + divisor + ")";
    }

    /** The expression for the time. SQL Server's CURRENT_TIMESTAMP has no zone, and would be read in the JVM's. */
    public String now() {
        return switch (this) {
            case SQL_SERVER -> "SYSDATETIMEOFFSET()";
            case SQLITE -> "strftime('%s', 'now') * 1000";
            default -> "CURRENT_TIMESTAMP";
        };
    }

    /** Reads {@link #now}. */
    public long millis(ResultSet row, int column) throws SQLException {
        return this == SQLITE ? row.getLong(column) : row.getTimestamp(column).getTime();
    }

    /** The end of a query of which only the first rows are read, where the driver does not tell the planner so. */
    public String limit(int rows) {
        return this == POSTGRESQL || this == MYSQL ? " LIMIT " + rows : "";
    }

    public RowCount rowCount() {
        return switch (this) {
            case SQL_SERVER -> RowCount.SQL_SERVER;
            case SPANNER -> RowCount.THEN_RETURN;
            case SPANNER_POSTGRESQL -> RowCount.RETURNING;
            default -> RowCount.REPORTED;
        };
    }

    /** Whether a definition may commit the transaction, by a setting of which the driver's metadata knows nothing. */
    public boolean mayCommitAtDefinitions() {
        return this == COCKROACHDB || this == SPANNER || this == SPANNER_POSTGRESQL;
    }
}

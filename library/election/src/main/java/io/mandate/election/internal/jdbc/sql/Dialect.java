package io.mandate.election.internal.jdbc.sql;

import io.mandate.election.spi.jdbc.RowCount;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.GregorianCalendar;
import java.util.TimeZone;

/**
 * The database products that the JDBC guard distinguishes, with their detection and the SQL fragments that differ
 * between them.
 */
public enum Dialect {
    POSTGRESQL,
    /** Only {@link #exactlyOf} returns this; {@link #of} reports CockroachDB as PostgreSQL. */
    COCKROACHDB,
    H2,
    /** MySQL or MariaDB. */
    MYSQL,
    SQL_SERVER,
    ORACLE,
    DB2,
    SQLITE,
    SPANNER,
    SPANNER_POSTGRESQL,
    OTHER;

    /** Returns the dialect for the product name that the driver reports. It sends no request. */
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

    /** As {@link #of}, but queries a server that calls itself PostgreSQL, in order to detect CockroachDB. */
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

    /** Returns the name of the column {@code resource} for SQL. It is quoted on Oracle, where it is a reserved word. */
    public String resource() {
        return this == ORACLE ? "\"RESOURCE\"" : "resource";
    }

    /** The expression for the remainder of a division of integers. */
    public String remainder(String column, long divisor) {
        return this == SQL_SERVER || this == SQLITE
                ? "(" + column + " % " + divisor + ")"
                : "MOD(" + column + ", " + divisor + ")";
    }

    /**
     * Returns the SQL expression for the current time. Some databases need their own expression, because their
     * CURRENT_TIMESTAMP has no time zone, and would be read in the JVM's time zone.
     */
    public String now() {
        return switch (this) {
            case SQL_SERVER -> "SYSDATETIMEOFFSET()";
            case MYSQL -> "UNIX_TIMESTAMP() * 1000";
            case DB2 -> "CURRENT_TIMESTAMP - CURRENT TIMEZONE";
            case SQLITE -> "strftime('%s', 'now') * 1000";
            default -> "CURRENT_TIMESTAMP";
        };
    }

    /** Reads a column with the value of {@link #now}, as milliseconds since 1970. */
    public long millis(ResultSet row, int column) throws SQLException {
        return switch (this) {
            case MYSQL, SQLITE -> row.getLong(column);
            case DB2 ->
                row.getTimestamp(column, new GregorianCalendar(TimeZone.getTimeZone(ZoneOffset.UTC)))
                        .getTime();
            default -> row.getTimestamp(column).getTime();
        };
    }

    /**
     * Returns the clause that limits a query to its first rows; empty where {@link Statement#setMaxRows} must be used
     * instead. Never use both: PostgreSQL's driver then leaves a portal open, and CockroachDB runs no other statement
     * while a portal is open.
     */
    public String limit(int rows) {
        return switch (this) {
            case POSTGRESQL, COCKROACHDB, MYSQL, SPANNER, SPANNER_POSTGRESQL -> " LIMIT " + rows;
            default -> "";
        };
    }

    public RowCount rowCount() {
        return switch (this) {
            case SQL_SERVER -> RowCount.SQL_SERVER;
            case SPANNER -> RowCount.THEN_RETURN;
            case SPANNER_POSTGRESQL -> RowCount.RETURNING;
            default -> RowCount.REPORTED;
        };
    }

    /** Whether DDL may commit the transaction because of a setting that the driver's metadata does not reflect. */
    public boolean mayCommitAtDefinitions() {
        return this == COCKROACHDB || this == SPANNER || this == SPANNER_POSTGRESQL;
    }
}

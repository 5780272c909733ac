package io.mandate.election.guard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** The databases whose differences matter to a guard. */
enum Dialect {
    POSTGRESQL,
    H2,
    /** MariaDB too. */
    MYSQL,
    SQL_SERVER,
    SQLITE,
    OTHER;

    static Dialect of(Connection connection) throws SQLException {
        return switch (String.valueOf(connection.getMetaData().getDatabaseProductName())) {
            case "PostgreSQL" -> POSTGRESQL;
            case "H2" -> H2;
            case "MySQL", "MariaDB" -> MYSQL;
            case "Microsoft SQL Server" -> SQL_SERVER;
            case "SQLite" -> SQLITE;
            default -> OTHER;
        };
    }

    /** The expression for the remainder of a division of integers. */
    String remainder(String column, long divisor) {
        return this == SQL_SERVER || this == SQLITE
                ? "(" + column + " % " + divisor + ")"
                : "MOD(" + column + ", " + divisor + ")";
    }
}

package io.mandate.store.jdbc;

import io.mandate.election.spi.jdbc.RowCount;
import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;

/** The databases that {@link JdbcStore} supports, and the differences of their SQL. */
enum Dialect {
    /** PostgreSQL 10 or later, and databases that use its protocol. */
    POSTGRESQL("VARCHAR", "BYTEA"),

    /** MySQL and MariaDB. */
    MYSQL("VARCHAR", "MEDIUMBLOB"),

    /** H2. */
    H2("VARCHAR", "VARBINARY(" + JdbcRecords.RECORD_BYTES_MAX + ")"),

    /**
     * SQL Server. Text columns are {@code NVARCHAR}, because drivers send strings as that type and the server would
     * scan an index of any other type.
     */
    SQL_SERVER("NVARCHAR", "VARBINARY(MAX)"),

    /** Oracle. */
    ORACLE("VARCHAR", "BLOB"),

    /** CockroachDB, which reports itself as PostgreSQL and uses the same table definition. */
    COCKROACHDB("VARCHAR", "BYTEA"),

    /** A Spanner database with the GoogleSQL dialect. */
    SPANNER("STRING", "BYTES(MAX)"),

    /** A Spanner database with the PostgreSQL dialect, accessed through Spanner's own JDBC driver. */
    SPANNER_POSTGRESQL("VARCHAR", "BYTEA");

    private final String textType;
    private final String bytesType;

    Dialect(String textType, String bytesType) {
        this.textType = textType;
        this.bytesType = bytesType;
    }

    /** Returns the dialect for the database product name that a connection's metadata reports. */
    static Dialect of(String product) {
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            case "Microsoft SQL Server" -> SQL_SERVER;
            case "Oracle" -> ORACLE;
            case "Google Cloud Spanner" -> SPANNER;
            case "Google Cloud Spanner PostgreSQL" -> SPANNER_POSTGRESQL;
            default ->
                throw new StoreException("there are no elections on a database of the kind '" + product
                        + "': use PostgreSQL, MySQL, MariaDB, H2, SQL Server, Oracle, CockroachDB or Spanner");
        };
    }

    /**
     * Returns the dialect of a connection's database. If the product name is PostgreSQL, it also queries the server's
     * version, because CockroachDB reports that name too.
     */
    static Dialect of(Connection connection) throws SQLException {
        Dialect named = of(connection.getMetaData().getDatabaseProductName());
        return named == POSTGRESQL
                        && Queries.text(connection, "SELECT version()").contains("CockroachDB")
                ? COCKROACHDB
                : named;
    }

    /**
     * Returns the {@code CREATE TABLE} statement for the store's table.
     *
     * @param table the name of the table, in the form of {@link JdbcOptions#table()}
     */
    String tableDefinition(String table) {
        String key = "name " + textType + "(32) NOT NULL";
        String others = ", version " + textType + "(100) NOT NULL, content " + bytesType + " NOT NULL, summary "
                + textType + "(200))";
        return "CREATE TABLE " + inSql(table) + " (" + key
                + (this == SPANNER ? others + " PRIMARY KEY (name)" : " PRIMARY KEY" + others);
    }

    /** Returns a name as it is written in SQL. MySQL and GoogleSQL need backticks instead of double quotes. */
    String inSql(String name) {
        return this == MYSQL || this == SPANNER ? name.replace('"', '`') : name;
    }

    boolean isSpanner() {
        return this == SPANNER || this == SPANNER_POSTGRESQL;
    }

    /**
     * Whether the user should declare the {@link Replication}. That is so if a failover of this database may lose
     * commits, depending on a set-up that only the user knows.
     */
    boolean needsDeclaredReplication() {
        return this != H2 && this != COCKROACHDB && !isSpanner();
    }

    /**
     * Returns how to count the rows that a statement changed. Spanner needs no special handling, because its driver
     * reports the true count in auto-commit mode.
     */
    RowCount rowCount() {
        return this == SQL_SERVER ? RowCount.SQL_SERVER : RowCount.REPORTED;
    }

    /**
     * Returns the SQL expression that takes the place of the timeline on a server without timelines. It evaluates to
     * {@link RecordVersion#STANDBY} on a standby, and to an empty string on a primary. For a dialect that has no such
     * expression, this method returns an empty string, and any check for a standby is left to the {@link Safeguards}.
     */
    String role() {
        return switch (this) {
            case POSTGRESQL -> "CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE '' END";
            case MYSQL -> "CASE WHEN concat(@@global.read_only) IN ('0', 'OFF') THEN '' ELSE 'standby' END";
            case H2, SQL_SERVER, ORACLE, COCKROACHDB, SPANNER, SPANNER_POSTGRESQL -> "";
        };
    }
}

package io.mandate.store.jdbc;

import io.mandate.election.store.StoreException;

/** The databases that a store knows, for the definition of its table in a migration. */
public enum Dialect {
    /** PostgreSQL from 10 on, and databases that speak its protocol, such as CockroachDB. */
    POSTGRESQL("VARCHAR", "BYTEA"),

    /** MySQL and MariaDB. */
    MYSQL("VARCHAR", "MEDIUMBLOB"),

    /** H2. */
    H2("VARCHAR", "VARBINARY(" + JdbcRecords.RECORD_BYTES_MAX + ")"),

    /** SQL Server. Drivers send texts as NVARCHAR, and would scan an index of another type. */
    SQL_SERVER("NVARCHAR", "VARBINARY(MAX)"),

    /** Oracle. */
    ORACLE("VARCHAR", "BLOB");

    private final String textType;
    private final String bytesType;

    Dialect(String textType, String bytesType) {
        this.textType = textType;
        this.bytesType = bytesType;
    }

    /** The dialect of a database by its name in the metadata of a connection. */
    static Dialect of(String product) {
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            case "Microsoft SQL Server" -> SQL_SERVER;
            case "Oracle" -> ORACLE;
            default ->
                throw new StoreException("there are no elections on a database of the kind '" + product
                        + "': use PostgreSQL, MySQL, MariaDB, H2, SQL Server, Oracle or CockroachDB");
        };
    }

    /**
     * The statement that creates the table of a store.
     *
     * @param table as in {@link JdbcOptions#table}
     */
    public String tableDefinition(String table) {
        return "CREATE TABLE " + inSql(table) + " (name " + textType + "(32) NOT NULL PRIMARY KEY, version " + textType
                + "(100) NOT NULL, content " + bytesType + " NOT NULL, summary " + textType + "(200))";
    }

    /** A name as a statement has it: MySQL has other quotes. */
    String inSql(String name) {
        return this == MYSQL ? name.replace('"', '`') : name;
    }

    /**
     * An expression of SQL that is empty or {@link RecordVersion#STANDBY}, for a server without timelines. Empty if
     * only {@link Safeguards} ask for the role.
     */
    String role() {
        return switch (this) {
            case POSTGRESQL -> "CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE '' END";
            case MYSQL -> "CASE WHEN concat(@@global.read_only) IN ('0', 'OFF') THEN '' ELSE 'standby' END";
            case H2, SQL_SERVER, ORACLE -> "";
        };
    }
}

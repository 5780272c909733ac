package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.guard.Guard;
import io.mandate.election.internal.jdbc.sql.Dialect;

/**
 * The DDL of the JDBC guard's tables for each database. Where a collation can be chosen, it is one that compares names
 * and ids exactly.
 */
public record TableDefinitions(Dialect dialect) {
    public static final String FENCE = "mandate_fence";
    public static final String OPERATIONS = "mandate_operation";

    private static final int ELECTION_CHARS_MAX = 256;

    /** The most bytes that one Java {@code char} takes in UTF-8. */
    private static final int BYTES_PER_CHAR = 3;

    public String fence(String table) {
        boolean keyFollows = dialect == Dialect.SPANNER;
        return create(table) + " (" + resource() + (keyFollows ? "" : " PRIMARY KEY")
                + ", election " + text(ELECTION_CHARS_MAX) + " NOT NULL, " + number("token") + ", "
                + number("version") + ")" + (keyFollows ? " PRIMARY KEY (resource)" : suffix());
    }

    public String operations(String table) {
        String columns = create(table) + " (" + resource() + ", operation_id " + text(Guard.NAME_CHARS_MAX)
                + " NOT NULL, " + number("operation_number") + ", " + number("token") + ", "
                + number("recorded_millis") + ", result " + result();
        String key = "PRIMARY KEY (" + dialect.resource() + ", operation_id)";
        return switch (dialect) {
            case SPANNER -> columns + ") " + key;
            case SPANNER_POSTGRESQL -> columns + ", " + key + ")";
            default -> columns + ", " + key + ", UNIQUE (" + dialect.resource() + ", operation_number))" + suffix();
        };
    }

    /**
     * Whether the operations' table needs a separate {@link #index}. Spanner does, because it allows no UNIQUE
     * constraint in the definition of a table.
     */
    public boolean needsIndex() {
        return dialect == Dialect.SPANNER || dialect == Dialect.SPANNER_POSTGRESQL;
    }

    /**
     * Returns the statement that creates the unique index on the operations' table. Only Spanner's GoogleSQL dialect
     * needs the schema before the name of the index too.
     */
    public String index(String table) {
        return "CREATE UNIQUE INDEX IF NOT EXISTS " + (dialect == Dialect.SPANNER ? table : OPERATIONS) + "_number ON "
                + table + " (resource, operation_number)";
    }

    private String create(String table) {
        return switch (dialect) {
            case SQL_SERVER, ORACLE, DB2 -> "CREATE TABLE " + table;
            default -> "CREATE TABLE IF NOT EXISTS " + table;
        };
    }

    private String resource() {
        return dialect.resource() + " " + text(Guard.NAME_CHARS_MAX) + " NOT NULL";
    }

    private String text(int chars) {
        return switch (dialect) {
            case SQL_SERVER -> "NVARCHAR(" + chars + ") COLLATE Latin1_General_100_BIN2";
            case ORACLE -> "VARCHAR2(" + chars + " CHAR)";
            case DB2 -> "VARCHAR(" + chars * BYTES_PER_CHAR + ")";
            case SPANNER -> "STRING(" + chars + ")";
            default -> "VARCHAR(" + chars + ")";
        };
    }

    private String number(String column) {
        String type = switch (dialect) {
            case ORACLE -> "NUMBER(19)";
            case SPANNER -> "INT64";
            default -> "BIGINT";
        };
        return column + " " + type + " NOT NULL";
    }

    private String result() {
        return switch (dialect) {
            case SQL_SERVER -> "NVARCHAR(MAX) NOT NULL";
            // Oracle stores an empty string as NULL, and limits a VARCHAR2 to 4,000 bytes.
            case ORACLE -> "CLOB";
            case DB2 -> "VARCHAR(" + Guard.RESULT_BYTES_MAX + ") NOT NULL";
            case SPANNER -> "STRING(MAX) NOT NULL";
            default -> "TEXT NOT NULL";
        };
    }

    private String suffix() {
        return dialect == Dialect.MYSQL ? " ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin" : "";
    }
}

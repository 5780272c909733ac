package io.mandate.store.jdbc;

import com.microsoft.sqlserver.jdbc.SQLServerConnection;
import com.microsoft.sqlserver.jdbc.SQLServerException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Databases of which no test has a server. Another one runs the statements, behind a {@link Disguise} that has their
 * name and errors, and refuses what their manuals say that they lack. So this finds no fault that is not listed here.
 */
enum StandIn {
    ORACLE("Oracle", "(?<!\")\\bresource\\b|\\bBIGINT\\b|\\bTEXT\\b|IF NOT EXISTS|%|;") {
        @Override
        String url() {
            return h2("Oracle");
        }

        @Override
        String translated(String sql) {
            return sql.replace("SYS_CONTEXT('USERENV', 'DATABASE_ROLE')", "'PRIMARY'");
        }

        @Override
        SQLException translated(SQLException failure) {
            return switch (String.valueOf(failure.getSQLState())) {
                case "42S02", "42S03", "42S04" -> oracle(942, "42000");
                case "42S01" -> oracle(955, "42000");
                case "23505" -> oracle(1, "23000");
                case "40001" -> oracle(60, "61000");
                default -> failure;
            };
        }
    },

    /** With NOCOUNT ON. */
    SQL_SERVER("Microsoft SQL Server", "\\bTEXT\\b|IF NOT EXISTS|\\bMOD\\(") {
        @Override
        String url() {
            return h2("MSSQLServer");
        }

        @Override
        String translated(String sql) {
            // Texts without a collation get the server's, which ignores case.
            return sql.contains("DATABASEPROPERTYEX")
                    ? "SELECT 'READ_WRITE 0'"
                    : sql.replaceAll("NVARCHAR(\\(\\d+\\))(?! COLLATE \\w+_BIN2)", "VARCHAR_IGNORECASE$1")
                            .replaceAll(" COLLATE \\w+", "")
                            .replace("SYSDATETIMEOFFSET()", "CURRENT_TIMESTAMP")
                            .replace("SAVE TRAN ", "SAVEPOINT ")
                            .replace("ROLLBACK TRAN ", "ROLLBACK TO SAVEPOINT ")
                            .replaceFirst("(?<=\\d) COMMIT$", "; COMMIT");
        }

        @Override
        SQLException translated(SQLException failure) {
            return switch (String.valueOf(failure.getSQLState())) {
                case "42S02", "42S03", "42S04" -> sqlServer(208, 1);
                case "42S01" -> sqlServer(2714, 6);
                case "23505" -> sqlServer(2627, 1);
                case "40001" -> sqlServer(3960, 2);
                default -> failure;
            };
        }
    },

    /** In a zone far from the JVM's. */
    DB2("DB2/LINUXX8664", "\\bTEXT\\b|IF NOT EXISTS") {
        @Override
        String url() {
            return h2("DB2");
        }

        @Override
        String translated(String sql) {
            String local = "FORMATDATETIME(CURRENT_TIMESTAMP, 'yyyy-MM-dd HH:mm:ss', 'en', 'GMT-11:30')";
            return sql.replace("CURRENT_TIMESTAMP", "CAST(" + local + " AS TIMESTAMP)")
                    .replace("CURRENT TIMEZONE", "INTERVAL '-11:30' HOUR TO MINUTE");
        }
    },

    COCKROACHDB(
            "PostgreSQL", "txid_current|LISTEN|pg_notify|advisory|pg_locks|pg_wal|pg_current_wal|synchronous_commit") {
        @Override
        String url() throws SQLException {
            String schema = "cockroach_" + Long.toHexString(UUID.randomUUID().getMostSignificantBits());
            Server.execute(Server.POSTGRESQL.url(), "CREATE SCHEMA " + schema);
            return Server.POSTGRESQL.url() + "&currentSchema=" + schema;
        }

        @Override
        String translated(String sql) {
            return sql.replace("version()", "'CockroachDB CCL v25.2.0'")
                    .replace(
                            "current_setting('default_transaction_use_follower_reads')",
                            "coalesce(current_setting('stand_in.follower_reads', true), 'off')");
        }
    };

    final String product;
    private final Pattern lacked;

    StandIn(String product, String lacked) {
        this.product = product;
        this.lacked = Pattern.compile(lacked, Pattern.CASE_INSENSITIVE);
    }

    /** Of a new, empty database of the server that stands in. */
    abstract String url() throws SQLException;

    boolean lacks(String sql) {
        boolean needsFrom = this == ORACLE || this == DB2;
        String outermost = sql.replaceAll("\\([^()]*(\\([^()]*(\\([^()]*\\)[^()]*)*\\)[^()]*)*\\)", "");
        return lacked.matcher(sql).find() || (needsFrom && sql.startsWith("SELECT") && !outermost.contains(" FROM "));
    }

    /** What the server that stands in has no words for. */
    String translated(String sql) {
        return sql;
    }

    SQLException translated(SQLException failure) {
        return failure;
    }

    static String h2(String mode) {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000;MODE=" + mode;
    }

    static SQLException oracle(int code, String state) {
        return new SQLException(String.format(Locale.ROOT, "ORA-%05d: an error", code), state, code);
    }

    /** With the SQLState that Microsoft's driver makes of a server's error. */
    static SQLException sqlServer(int code, int serversState) {
        try {
            Method state = SQLServerException.class.getDeclaredMethod(
                    "generateStateCode", SQLServerConnection.class, int.class, Integer.class);
            state.setAccessible(true);
            return sqlServer(code, (String) state.invoke(null, null, code, serversState));
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("mssql-jdbc has changed", changed);
        }
    }

    static SQLException sqlServer(int code, String state) throws ReflectiveOperationException {
        Constructor<SQLServerException> failure =
                SQLServerException.class.getDeclaredConstructor(String.class, String.class, int.class, Throwable.class);
        failure.setAccessible(true);
        return failure.newInstance("error " + code, state, code, null);
    }
}

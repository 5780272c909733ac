package io.mandate.election.spi.jdbc;

import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Determines the SQLState of a failure, even for drivers that report no state or a misleading state: the drivers of SQL
 * Server, Oracle, MySQL, MariaDB, Spanner and SQLite. The vendor codes of these drivers overlap, so a code is used only
 * if the exception also identifies its driver.
 *
 * @apiNote For applications.
 */
public final class SqlStates {
    private static final String GENERAL = "HY000";
    private static final String CONFLICT = "40001";
    private static final String DUPLICATE_KEY = "23505";
    private static final String MISSING_TABLE = "42S02";
    private static final String EXISTING_TABLE = "42S01";
    private static final String NOT_PERMITTED = "42501";
    private static final String LOCK_TIMEOUT = "HYT00";
    private static final String READ_ONLY = "25006";
    private static final String UNAVAILABLE = "08006";

    /**
     * Matches mssql-jdbc's generic states: S000 followed by the server's "state", a number that only shows where an
     * error was raised.
     */
    private static final Pattern OF_SQL_SERVER = Pattern.compile("S0\\d{3,}");

    /**
     * Matches the states of an outage: a broken or refused connection (08), a server that is stopping or starting (57P)
     * or full (53300), and H2's codes for such cases.
     */
    private static final Pattern OUTAGES = Pattern.compile("08.*|57P.*|53300|90067|90098|90121");

    /** MariaDB's code for an ended session. Its state, 70100, is also the state of a cancelled statement. */
    private static final int CONNECTION_KILLED = 1927;

    /** The limit of causes to search, in case they form a cycle. No framework wraps an SQLException this often. */
    private static final int CAUSES_MAX = 16;

    private SqlStates() {}

    /**
     * Returns the SQLState of the failure as the SQL standard, ODBC or PostgreSQL defines it, or the empty string if
     * the failure has none. Examples are 40001 for a transaction that may be retried, 23505 for a duplicate key, and
     * 42S02 for a missing table.
     */
    public static String of(SQLException failure) {
        String state = failure.getSQLState() == null ? "" : failure.getSQLState();
        String type = failure.getClass().getName();
        String message = String.valueOf(failure.getMessage());
        int code = failure.getErrorCode();
        if (type.startsWith("com.google.cloud.spanner.")) {
            return ofSpanner(code, message);
        }
        if (type.startsWith("org.sqlite.")) {
            return ofSqlite(code, message);
        }
        if (type.startsWith("com.microsoft.sqlserver.")
                || OF_SQL_SERVER.matcher(state).matches()) {
            return ofSqlServer(code, state);
        }
        if (message.startsWith(String.format(Locale.ROOT, "ORA-%05d", code))) {
            return ofOracle(code, state);
        }
        // Only the general state is refined, by MySQL's codes. MariaDB's driver cannot be recognised by its exceptions,
        // because it throws the JDK's own classes with the server's state.
        return state.equals(GENERAL) ? ofMySql(code, state) : state;
    }

    /**
     * Returns whether the failure or one of its causes says that the database is unavailable: there is no connection,
     * the server is starting, stopping or full, or it has ended the session. Conflicts and lock timeouts are not
     * outages. A pool's timeout is an outage only if its state or its cause says so.
     */
    public static boolean isOutage(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> cause instanceof SQLException sql && tellsOfOutage(sql));
    }

    private static boolean tellsOfOutage(SQLException failure) {
        String state = of(failure);
        return failure instanceof SQLRecoverableException
                || OUTAGES.matcher(state).matches()
                || (failure.getErrorCode() == CONNECTION_KILLED && (state.equals("70100") || state.equals(GENERAL)));
    }

    private static String ofMySql(int code, String state) {
        return switch (code) {
            // With innodb_snapshot_isolation, MariaDB refuses to lock a row that is newer than the snapshot.
            case 1020 -> CONFLICT;
            // A lock wait has timed out. Connector/J reports 40001 for it, which is not mapped here, because programs
            // rely on the retry that follows that state.
            case 1205 -> LOCK_TIMEOUT;
            default -> state;
        };
    }

    private static String ofSqlServer(int code, String state) {
        return switch (code) {
            case 208 -> MISSING_TABLE;
            case 2714 -> EXISTING_TABLE;
            case 207 -> "42S22";
            case 2760 -> "3F000";
            case 229, 230, 262, 916 -> NOT_PERMITTED;
            // Syntax, and types that do not fit.
            case 102, 156, 206, 257, 402 -> "42000";
            case 2601, 2627 -> DUPLICATE_KEY;
            case 515, 547 -> "23000";
            // Values that are too long, too large, or cannot be converted.
            case 220, 245, 2628, 8115, 8152 -> "22000";
            // A deadlock, or a conflict under SNAPSHOT isolation or on a memory-optimized table.
            case 1205, 3960, 3961, 41301, 41302, 41305, 41325 -> CONFLICT;
            case 1222 -> LOCK_TIMEOUT;
            case 3906 -> READ_ONLY;
            // The transaction can only be rolled back.
            case 3930 -> "25P02";
            // A killed session; a database that is offline, or in a failover of an availability group or of Azure.
            case 596, 942, 976, 978, 983, 4060, 6005, 40197, 40501, 40613 -> UNAVAILABLE;
            // Other errors get the general state. The driver's own generic state is S000n, or 42000 with
            // xopenStates=true.
            default -> state.equals("42000") || OF_SQL_SERVER.matcher(state).matches() ? GENERAL : state;
        };
    }

    private static String ofOracle(int code, String state) {
        return switch (code) {
            case 1 -> DUPLICATE_KEY;
            case 942 -> MISSING_TABLE;
            case 955 -> EXISTING_TABLE;
            // A deadlock, and two ways in which a serializable transaction fails.
            case 60, 8176, 8177 -> CONFLICT;
            case 54, 30006 -> LOCK_TIMEOUT;
            case 1013 -> "57014";
            case 16000 -> READ_ONLY;
            default -> state;
        };
    }

    /**
     * Maps Spanner's error codes, which are gRPC's status codes. These codes are so few that only the message shows
     * whether an error is about a table.
     */
    private static String ofSpanner(int code, String message) {
        return switch (code) {
            case 3 -> message.contains("Table not found") ? MISSING_TABLE : "42000";
            case 5 -> message.contains("relation \"") && message.contains("does not exist") ? MISSING_TABLE : GENERAL;
            case 6 -> DUPLICATE_KEY;
            case 7 -> NOT_PERMITTED;
            case 9 -> {
                if (message.contains("Duplicate name in schema")) {
                    yield EXISTING_TABLE;
                }
                yield message.contains("concurrent schema change") ? CONFLICT : GENERAL;
            }
            case 10 -> CONFLICT;
            case 14 -> UNAVAILABLE;
            default -> GENERAL;
        };
    }

    private static String ofSqlite(int code, String message) {
        return switch (code) {
            case 1 -> message.contains("no such table") ? MISSING_TABLE : GENERAL;
            case 5 -> message.contains("SQLITE_BUSY_SNAPSHOT") ? CONFLICT : LOCK_TIMEOUT;
            case 8 -> READ_ONLY;
            case 19 -> "23000";
            default -> GENERAL;
        };
    }
}

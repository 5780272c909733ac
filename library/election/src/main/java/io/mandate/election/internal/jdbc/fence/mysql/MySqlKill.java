package io.mandate.election.internal.jdbc.fence.mysql;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Ends a session of MySQL or MariaDB that was seen to be a former leader's. KILL can name only a session, which may
 * have moved on to other work. So the KILL carries a condition by which the server refuses it if it arrives long after
 * the session was seen, or reaches another server or a replica.
 */
public final class MySqlKill {
    /** MySQL's error code for a user who may not kill the session. */
    static final int DENIED = 1095;

    static final String GRANT = "let all candidates log in as one user, or on MariaDB GRANT CONNECTION ADMIN; on MySQL,"
            + " CONNECTION_ADMIN also lets unguarded writes pass read_only, so grant it only where switchovers set"
            + " super_read_only";

    /** An SQL expression for the server's clock, in seconds with six decimals. */
    public static final String NOW = "UNIX_TIMESTAMP(NOW(6))";

    /**
     * How late a KILL may arrive after the session was seen. The first attempt allows the minimum, and each further
     * attempt doubles the delay.
     */
    public static final long DELAY_MICROS_MIN = 250;

    public static final long DELAY_MICROS_MAX = 1_024_000;

    private static final int NO_SUCH_SESSION = 1094;

    private MySqlKill() {}

    /**
     * Kills the session, provided that the KILL reaches the same writable server within {@code delayMicros} after the
     * session was seen. Returns false if the session is gone, or the KILL was refused by that condition.
     *
     * @param server the {@code server_id} when the session was seen
     * @param seenAt {@link #NOW} when the session was seen
     */
    public static boolean within(Connection connection, long session, long server, BigDecimal seenAt, long delayMicros)
            throws SQLException {
        String until = seenAt.add(BigDecimal.valueOf(delayMicros, 6)).toPlainString();
        try (Statement statement = connection.createStatement()) {
            // Clear the fetch size. With a fetch size and useCursorFetch, Connector/J would have the server prepare the
            // statement.
            statement.setFetchSize(0);
            // Only compare numbers here: MySQL 9.6 crashes when it prepares a KILL with some other expressions.
            statement.execute("KILL CONNECTION IF(NOT @@read_only AND @@server_id = " + server + " AND " + NOW + " < "
                    + until + ", " + session + ", 0)");
            return true;
        } catch (SQLException failure) {
            if (failure.getErrorCode() != NO_SUCH_SESSION) {
                throw failure;
            }
            return false;
        }
    }
}

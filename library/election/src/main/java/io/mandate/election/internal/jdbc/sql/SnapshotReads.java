package io.mandate.election.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/**
 * Tracks whether the open transaction of a connection has sent a query without locks, which begins its snapshot on
 * MySQL, MariaDB and H2. These databases show only to an administrator whether a snapshot exists, so this class decides
 * by the statement's keywords. A proxy of the connection offers this object through {@code unwrap}. Confined to the
 * connection's thread.
 */
public final class SnapshotReads {
    /**
     * Matches the statements that read. A procedure call is assumed to read. A write does not match, because its
     * subqueries take locks.
     */
    private static final Pattern READ = Pattern.compile("(?is)(?:[\\s(]|/\\*.*?\\*/|(?:--|#)[^\\n]*+)*+"
            + "(?:(?:SELECT|WITH|SET)\\b.*?\\bFROM\\b|(?:TABLE|CALL|EXECUTE)\\b|\\{)");

    private static final Pattern LOCKS =
            Pattern.compile("(?i)\\b(?:FOR\\s++(?:UPDATE|SHARE)|IN\\s++SHARE\\s++MODE)\\b");

    /**
     * Matches a statement with several SELECTs. Such a statement counts as reading without locks, because a locking
     * clause applies only to its own query block.
     */
    private static final Pattern TWO_BLOCKS = Pattern.compile("(?is)\\bSELECT\\b.*?\\bSELECT\\b");

    private boolean exist;

    /** Notes a statement of the application. */
    public void sent(String sql, Connection connection) throws SQLException {
        exist = exist || (usesSnapshot(sql) && !connection.getAutoCommit());
    }

    /** Whether a statement reads a table without locks. */
    public static boolean usesSnapshot(String sql) {
        return READ.matcher(sql).lookingAt()
                && (!LOCKS.matcher(sql).find() || TWO_BLOCKS.matcher(sql).find());
    }

    public void transactionEnded() {
        exist = false;
    }

    public boolean exist() {
        return exist;
    }
}

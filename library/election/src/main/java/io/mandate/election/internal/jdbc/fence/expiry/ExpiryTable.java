package io.mandate.election.internal.jdbc.fence.expiry;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.HolderRow;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reads and writes the bookkeeping rows of {@link FenceExpiry} within one transaction. A "due" row says when an unused
 * fence may be deleted. The "horizon" row holds a time. A per-key lock's term that is older than the horizon may
 * neither create a fence nor take over a fence whose token came from another counter, because the fence that would
 * refuse the term may have been deleted.
 *
 * <p>The rows are kept in the fence table, because an application may lack the right to add a table or an index. Their
 * names begin with a space, which no resource name does, so no guard takes them for fences.
 *
 * <pre>
 * resource                   election       token            version
 * " due TIME LIFE RANDOM"    a resource     of its fence     of its fence
 * " horizon"                 "-"            a time           counts writes
 * </pre>
 *
 * <p>Times are milliseconds by the database's clock. Times in a name have 14 digits, so that the primary key orders the
 * entries in every collation.
 */
final class ExpiryTable {
    private static final String DUE = " due ";
    private static final String HORIZON = " horizon";
    private static final int DIGITS = 14;

    /** Says that a fence may be deleted after a time, if it still has this token and version. */
    record Entry(String name, String resource, long token, long version) {
        static Entry of(String resource, long token, long version, long nowMillis, long lifeMillis) {
            String name = DUE + digits(nowMillis + lifeMillis) + " " + digits(lifeMillis) + " "
                    + Long.toHexString(ThreadLocalRandom.current().nextLong());
            return new Entry(name, resource, token, version);
        }

        long lifeMillis() {
            return number(1);
        }

        long horizonMillis() {
            return number(0) - lifeMillis() / 2;
        }

        private long number(int position) {
            int start = DUE.length() + position * (DIGITS + 1);
            return Long.parseLong(name, start, start + DIGITS, 10);
        }
    }

    private final Connection connection;
    private final Dialect dialect;
    private final String table;
    private final Duration timeout;

    ExpiryTable(Connection connection, GuardSchema schema, Duration timeout) throws SQLException {
        this.connection = connection;
        this.dialect = Dialect.of(connection);
        this.table = schema.table(connection, FenceTable.NAME);
        this.timeout = timeout;
    }

    private static String digits(long millis) {
        String text = Long.toString(millis);
        return "0".repeat(DIGITS - text.length()) + text;
    }

    /**
     * Reads the database's clock. CURRENT_TIMESTAMP is the start of the transaction on PostgreSQL, and has no time zone
     * on MySQL. {@code COUNT(*)} yields one row without reading any, which is needed because not every database has a
     * SELECT without a table.
     */
    long nowMillis() throws SQLException {
        String now = switch (dialect) {
            case POSTGRESQL -> "clock_timestamp()";
            case MYSQL -> "UNIX_TIMESTAMP() * 1000";
            default -> dialect.now();
        };
        return Sql.of("SELECT " + now + ", COUNT(*) FROM " + table + " WHERE 1 = 0")
                .rows(
                        connection,
                        Sql.UNTIMED,
                        row -> dialect == Dialect.MYSQL ? row.getLong(1) : dialect.millis(row, 1))
                .get(0);
    }

    /**
     * Returns the horizon as last committed; 0 if no fence was deleted. All resources share the horizon's row, so this
     * method avoids keeping an exclusive lock on it where the database allows that.
     */
    long horizonMillis(boolean mayHaveSnapshot) throws SQLException {
        if (dialect == Dialect.MYSQL) {
            return readHorizon(mayHaveSnapshot ? " LOCK IN SHARE MODE" : "");
        }
        if (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
            // Write the row, because only a write fails if the snapshot is outdated. On PostgreSQL, rolling the write
            // back releases the row lock.
            Savepoint before = dialect == Dialect.POSTGRESQL ? connection.setSavepoint() : null;
            raiseHorizon(0);
            if (before != null) {
                Savepoints.rollBack(connection, before);
                connection.releaseSavepoint(before);
            }
        }
        return readHorizon("");
    }

    private long readHorizon(String locking) throws SQLException {
        List<Long> found = Sql.of("SELECT token FROM " + table + FenceTable.whereResource(connection), HORIZON)
                .plus(locking)
                .rows(connection, timeout, row -> row.getLong(1));
        return found.isEmpty() ? 0 : found.get(0);
    }

    void raiseHorizon(long millis) throws SQLException {
        Sql update = Sql.of(
                        "UPDATE " + table + " SET token = CASE WHEN token < ? THEN ? ELSE token END", millis, millis)
                .plus(", version = version + 1" + FenceTable.whereResource(connection), HORIZON);
        if (update.write(connection, timeout) == 0) {
            insert(HORIZON, "-", millis, 0);
        }
    }

    void add(Entry entry) throws SQLException {
        insert(entry.name(), entry.resource(), entry.token(), entry.version());
    }

    private void insert(String name, String election, long token, long version) throws SQLException {
        String sql = "INSERT INTO " + table + " (" + dialect.resource() + ", election, token, version)";
        try {
            Sql.of(sql + " VALUES (?, ?, ?, ?)", name, election, token, version).write(connection, timeout);
        } catch (SQLException failure) {
            if (SqlFailures.isIntegrityViolation(failure)) {
                throw new SQLTransactionRollbackException(
                        "another transaction made the row '" + name + "' of " + table + ": run the transaction again",
                        SqlFailures.SERIALIZATION_FAILURE,
                        failure);
            }
            throw failure;
        }
    }

    /**
     * Returns the entries that have been due for longest. The query needs LIKE because a collation may sort resource
     * names between the entries.
     */
    List<Entry> due(long nowMillis, int countMax) throws SQLException {
        String name = dialect.resource();
        String sql = "SELECT " + name + ", election, token, version FROM " + table + " WHERE " + name + " > ? AND "
                + name + " < ? AND " + name + " LIKE ? ORDER BY " + name;
        String limit = dialect.limit(countMax);
        try (PreparedStatement statement = connection.prepareStatement(sql + limit)) {
            if (limit.isEmpty()) {
                statement.setMaxRows(countMax);
            }
            statement.setString(1, DUE + digits(0));
            statement.setString(2, DUE + digits(nowMillis));
            statement.setString(3, DUE + "%");
            try (ResultSet row = statement.executeQuery()) {
                List<Entry> entries = new ArrayList<>();
                while (row.next()) {
                    entries.add(new Entry(row.getString(1), row.getString(2), row.getLong(3), row.getLong(4)));
                }
                return entries;
            }
        }
    }

    /**
     * Deletes the entry's row, and so claims the entry for this transaction. Returns false if another process has
     * already deleted it.
     */
    boolean take(Entry entry) throws SQLException {
        return delete(entry.name()).write(connection, timeout) > 0;
    }

    /**
     * Deletes the fence of an entry. Returns false if the fence has been written since; the caller must then roll back.
     */
    boolean deleteFence(Entry entry) throws SQLException {
        if (dialect == Dialect.MYSQL) {
            // Delete the holder row first, because writers lock the two rows in this order.
            delete(HolderRow.name(entry.resource())).write(connection, timeout);
        }
        Sql unchanged = delete(entry.resource()).plus(" AND token = ? AND version = ?", entry.token(), entry.version());
        return unchanged.write(connection, timeout) > 0;
    }

    /**
     * Adds a new entry with the fence's current token and version, and a new due time. Does nothing if the fence no
     * longer exists.
     */
    void renew(Entry entry) throws SQLException {
        List<Entry> fences = Sql.of(
                        "SELECT token, version FROM " + table + FenceTable.whereResource(connection), entry.resource())
                .rows(
                        connection,
                        timeout,
                        row -> new Entry(entry.name(), entry.resource(), row.getLong(1), row.getLong(2)));
        // The clock is read after the fence, so the fence's last write precedes that time.
        for (Entry fence : fences) {
            add(Entry.of(entry.resource(), fence.token(), fence.version(), nowMillis(), entry.lifeMillis()));
        }
    }

    private Sql delete(String name) throws SQLException {
        return Sql.of("DELETE FROM " + table + FenceTable.whereResource(connection), name);
    }
}

package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.jdbc.sql.TableNames;
import io.mandate.election.spi.jdbc.RowCount;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A guard for one row of your own table, which stores its fencing token in a column. For example:
 * {@code JdbcRow.of("job").token("fence").version("version").key("id", 7)}.
 *
 * <p>An update is a single statement that compares the token, writes the token and increments the version, so the
 * comparison cannot be forgotten or made too early. Different rows can be written concurrently. Only the row itself is
 * protected; for other data, use {@link JdbcGuard#update}.
 *
 * <p>Give the table a {@link #writer} column too. Without that column the row stores only the token, and may fail to
 * tell terms of two stores apart if their tokens are equal.
 *
 * <h2>Names</h2>
 *
 * Names of tables, schemas and columns have 1 to 256 characters. They are quoted in the statement, so reserved words
 * and names with spaces are allowed.
 *
 * <p>A name is first looked up exactly as written. If it does not exist, it is folded as the database folds unquoted
 * names: {@code job} finds {@code JOB} on H2 and Oracle, and {@code Job} finds {@code job} on PostgreSQL. If neither
 * form exists, the update fails with a message that gives both forms. A name in SQL's double quotes, such as
 * {@code "\"Job\""}, is never folded; write a quote within such a name twice.
 *
 * <p>If folding does not change a name, the catalogue is not read. Otherwise the catalogue is read once for each
 * database and schema, and the result is shared by this object and all objects derived from it. So keep one object
 * without a key, and derive the object for each row from it.
 *
 * <p>This class is immutable and thread-safe.
 *
 * @apiNote For applications.
 */
public final class JdbcRow {
    /** The maximum number of columns in a PostgreSQL table. */
    private static final int COLUMNS_MAX = 1_600;

    private final TableNames table;
    private final @Nullable SqlName token;
    private final @Nullable SqlName version;
    private final @Nullable SqlName writer;
    private final Map<SqlName, Object> key;

    private JdbcRow(
            TableNames table,
            @Nullable SqlName token,
            @Nullable SqlName version,
            @Nullable SqlName writer,
            Map<SqlName, Object> key) {
        this.table = table;
        this.token = token;
        this.version = version;
        this.writer = writer;
        this.key = Collections.unmodifiableMap(new LinkedHashMap<>(key));
    }

    /**
     * Returns the description of a row in the given table. Add its {@link #token}, {@link #version} and {@link #key}
     * before an update.
     *
     * @param table the name of the table, preceded by its schema (on MySQL its database) and a dot if necessary. A name
     *     that contains a dot must be in double quotes
     * @throws IllegalArgumentException if the name is malformed
     */
    public static JdbcRow of(String table) {
        return new JdbcRow(TableNames.of(table), null, null, null, Map.of());
    }

    /**
     * Returns a copy of this description with the given column for the fencing token. Declare the column as
     * {@code BIGINT NOT NULL DEFAULT 0}.
     */
    public JdbcRow token(String column) {
        return new JdbcRow(table, SqlName.parse("column", column), version, writer, key);
    }

    /**
     * Returns a copy of this description with the given column for the version, which every update increments. Declare
     * the column as {@code BIGINT NOT NULL DEFAULT 0}.
     */
    public JdbcRow version(String column) {
        return new JdbcRow(table, token, SqlName.parse("column", column), writer, key);
    }

    /**
     * Returns a copy of this description with the given column for the {@linkplain Fence#writer writer}. Declare the
     * column as {@code BIGINT NOT NULL DEFAULT 0}.
     *
     * <p>With this column, the row refuses another term that has the same token, and refuses the terms of another store
     * unless the election was moved to that store. All writers of the row must name the column.
     */
    public JdbcRow writer(String column) {
        return new JdbcRow(table, token, version, SqlName.parse("column", column), key);
    }

    /**
     * Returns a copy of this description with one more column of the primary key and its value. Call this method once
     * for each column of the key.
     */
    public JdbcRow key(String column, Object value) {
        Map<SqlName, Object> more = new LinkedHashMap<>(key);
        more.put(SqlName.parse("column", column), value);
        return new JdbcRow(table, token, version, writer, more);
    }

    /**
     * Writes the values to the row, unless the row has a larger token than the term.
     *
     * @param connection a connection with auto-commit on or off. If it is off, the row stays locked until the
     *     transaction ends
     * @param values the new values by column name, in the types that the driver's {@code setObject} accepts; at least
     *     one
     * @return true if the row was updated, and false if the row does not exist
     * @throws StaleTokenException if the row has a larger token, or was written by another term with the same token or
     *     by a term of another store; nothing was written, and the term is ended
     * @throws OutcomeUnknownException if auto-commit is on, and the statement failed without proof that it had no
     *     effect
     * @throws SQLException if the database fails, or has no such table (42S02), column (42S22) or schema (3F000). After
     *     SQLState 40001 or 40P01, retry the transaction
     * @throws IllegalArgumentException if a name is malformed, if the token, the version or the key is not described,
     *     or if a column would be written twice
     * @throws IllegalStateException if the key is not unique, or the row's token is null; roll the transaction back. If
     *     auto-commit is on and the key is not unique, all matching rows were written
     */
    public boolean update(Term term, Connection connection, Map<String, ? extends @Nullable Object> values)
            throws SQLException {
        Map<SqlName, @Nullable Object> named = checked(values);
        String place = connection.getMetaData().getURL() + " " + this;
        long seen = writer == null ? SeenWriters.beforeUpdate(place, term) : Fence.WRITER_NOT_KEPT;
        Update update = described(connection, named, term, seen);
        try {
            if (Dialect.of(connection) == Dialect.MYSQL) {
                MySqlSession.of(connection).requireWritable();
            }
            boolean commits = connection.getAutoCommit();
            int rows = execute(connection, update.sql(), update.parameters(), commits);
            if (rows > 1) {
                throw new IllegalStateException("the key of " + this + " names " + rows
                        + " rows: name all columns of the primary key; "
                        + (commits ? "all were written, because auto-commit is on" : "roll back"));
            }
            if (rows == 0) {
                return isThere(connection, term, update.select(), place, seen);
            }
            if (isAnother(seen, term)) {
                SeenWriters.forget(place, term);
            }
            TermAccess.stateOf(term).admitted(toString());
            return true;
        } catch (SQLException failure) {
            if (!SqlFailures.isConflict(failure)) {
                table.forget();
            }
            throw failure;
        }
    }

    /**
     * Runs the UPDATE, and returns its row count.
     *
     * @param commits whether auto-commit is on, so that the caller cannot roll back after a failure
     */
    private int execute(Connection connection, String sql, List<@Nullable Object> parameters, boolean commits)
            throws SQLException {
        boolean sent = false;
        int rows = -1;
        RowCount count = Dialect.of(connection).rowCount();
        try (PreparedStatement statement = connection.prepareStatement(count.text(sql))) {
            set(statement, parameters);
            sent = true;
            rows = count.execute(statement);
        } catch (SQLException | RuntimeException failure) {
            if (!commits
                    || !sent
                    || (rows < 0 && failure instanceof SQLException answer && SqlFailures.provesNoEffect(answer))) {
                throw failure;
            }
            // If the row count was returned, only closing the statement has failed, and the outcome is known.
            if (rows < 0) {
                throw new OutcomeUnknownException(
                        toString(),
                        "the statement failed, and the database did not say that it had no effect ("
                                + SqlFailures.summary(failure) + "); read the row first",
                        failure);
            }
        }
        return rows;
    }

    /**
     * The statements of an update.
     *
     * @param select the query for the row's token, and for its writer if the row has a writer column
     */
    private record Update(String sql, List<@Nullable Object> parameters, String select) {}

    private Map<SqlName, @Nullable Object> checked(Map<String, ? extends @Nullable Object> values) {
        if (values.isEmpty() || values.size() > COLUMNS_MAX) {
            throw new IllegalArgumentException("an update of " + values.size() + " columns of " + table
                    + " is outside the range of 1 to " + COLUMNS_MAX + " columns: name the columns to be written");
        }
        Map<SqlName, @Nullable Object> named = new LinkedHashMap<>();
        values.forEach((column, value) -> named.put(SqlName.parse("column", column), value));
        return named;
    }

    private Update described(Connection connection, Map<SqlName, @Nullable Object> values, Term term, long seen)
            throws SQLException {
        if (token == null || version == null || key.isEmpty()) {
            throw new IllegalArgumentException("the row of " + table
                    + " is not described: name its token(column), its version(column) and its key(column, value)");
        }
        List<SqlName> columns = new ArrayList<>(values.keySet());
        columns.addAll(key.keySet());
        columns.add(token);
        columns.add(version);
        if (writer != null) {
            columns.add(writer);
        }
        TableNames.Resolved resolved = table.resolve(connection, columns);
        String tokenColumn = resolved.column(token);
        String versionColumn = resolved.column(version);
        // Sort the columns, so that the same columns give the same SQL and drivers reuse the prepared statement.
        SortedMap<String, @Nullable Object> written =
                new TreeMap<>(resolved.distinguishesCase() ? Comparator.naturalOrder() : String.CASE_INSENSITIVE_ORDER);
        written.put(tokenColumn, null);
        once(written, versionColumn, null);
        String quotedWriter = null;
        if (writer != null) {
            once(written, resolved.column(writer), Fence.of(term).writer());
            quotedWriter = resolved.quoted(resolved.column(writer));
        }
        for (Map.Entry<SqlName, @Nullable Object> value : values.entrySet()) {
            once(written, resolved.column(value.getKey()), value.getValue());
        }
        written.remove(tokenColumn);
        written.remove(versionColumn);
        StringJoiner assignments = new StringJoiner(", ");
        written.keySet().forEach(column -> assignments.add(resolved.quoted(column) + " = ?"));
        String quotedToken = resolved.quoted(tokenColumn);
        String quotedVersion = resolved.quoted(versionColumn);
        assignments.add(quotedToken + " = ?").add(quotedVersion + " = " + quotedVersion + " + 1");
        StringJoiner condition = new StringJoiner(" AND ");
        for (SqlName column : key.keySet()) {
            condition.add(resolved.quoted(resolved.column(column)) + " = ?");
        }
        Sql admits = admits(term, quotedToken, quotedWriter, seen);
        List<@Nullable Object> parameters = new ArrayList<>(written.values());
        parameters.add(term.token());
        parameters.addAll(key.values());
        parameters.addAll(admits.parameters());
        String fence = quotedWriter == null ? quotedToken : quotedToken + ", " + quotedWriter;
        return new Update(
                "UPDATE " + resolved.sql() + " SET " + assignments + " WHERE " + condition + " AND " + admits.text(),
                parameters,
                "SELECT " + fence + " FROM " + resolved.sql() + " WHERE " + condition);
    }

    /** Returns the rule of {@link Fence#admit} as an SQL condition, for a row that does not store its election. */
    private static Sql admits(Term term, String tokenColumn, @Nullable String writerColumn, long seen) {
        TermOrigin origin = TermAccess.stateOf(term).origin();
        if (writerColumn == null || origin.writer() == Fence.WRITER_NOT_KEPT) {
            return Sql.of(tokenColumn + (isAnother(seen, term) ? " < ?" : " <= ?"), term.token());
        }
        long terms = 1L << TermOrigin.TERM_BITS;
        long counter = origin.writer() - origin.writer() % terms;
        return Sql.of("((" + tokenColumn + " = ? AND " + writerColumn + " = ?)", term.token(), origin.writer())
                .plus(" OR (" + tokenColumn + " < ?", term.token())
                .plus(" AND (" + tokenColumn + " < ?", counter == 0 ? term.token() : origin.since())
                .plus(" OR COALESCE(" + writerColumn + ", 0) < " + terms)
                .plus(" OR " + writerColumn + " BETWEEN ? AND ?)))", counter, counter + terms - 1);
    }

    private static boolean isAnother(long seen, Term term) {
        long own = Fence.of(term).writer();
        return seen != Fence.WRITER_NOT_KEPT && own != Fence.WRITER_NOT_KEPT && seen != own;
    }

    private void once(SortedMap<String, @Nullable Object> written, String column, @Nullable Object value) {
        if (written.containsKey(column)) {
            throw new IllegalArgumentException("column " + column + " of " + table
                    + " would be written twice: omit it, the guard writes the token, the version and the writer");
        }
        written.put(column, value);
    }

    /** Finds out why an update has matched no row. Returns false if the row does not exist, and throws otherwise. */
    private boolean isThere(Connection connection, Term term, String select, String place, long seen)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(select)) {
            set(statement, new ArrayList<>(key.values()));
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    return false;
                }
                long largest = row.getLong(1);
                if (row.wasNull()) {
                    throw new IllegalStateException("column " + token + " of " + this
                            + " is null, so no token can be compared with it: make the column NOT NULL DEFAULT 0");
                }
                long last = largest == term.token() ? seen : Fence.WRITER_NOT_KEPT;
                if (writer != null) {
                    last = Math.max(row.getLong(2), Fence.WRITER_UNKNOWN);
                } else if (largest > term.token()) {
                    SeenWriters.refused(place, term, largest);
                }
                new Fence(term.election(), largest, last).admit(toString(), term);
            }
        }
        throw new SQLTransactionRollbackException(
                "another transaction changed " + this + " at the same time: run the transaction again",
                SqlFailures.SERIALIZATION_FAILURE);
    }

    private static void set(PreparedStatement statement, List<@Nullable Object> parameters) throws SQLException {
        for (int parameter = 0; parameter < parameters.size(); parameter++) {
            statement.setObject(parameter + 1, parameters.get(parameter));
        }
    }

    @Override
    public String toString() {
        return table.toString() + key;
    }
}

package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.fence.SessionMark;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Marks a session of PostgreSQL with a shared advisory lock, which every role can see in {@code pg_locks}. The lock's
 * number combines a hash of the resource, the OID of the fence's table and the stamp of the fence's version, so tenants
 * with separate tables use different locks.
 */
public final class PostgresMarks implements SessionMarks {
    /** How long an idle connection may take to hear a notification. Only a start that is refused waits that long. */
    private static final Duration HEARING_MAX = Duration.ofSeconds(1);

    private static final String READS_COMMITTED = "current_setting('transaction_isolation') LIKE 'read %committed'";

    /**
     * A result row of one of the two statements in {@code markIf}. The first statement returns the mark. The second
     * statement rereads the version, and says whether it has used a new snapshot.
     */
    private record Answer(@Nullable SessionMark mark, long version, boolean isFresh) {}

    /**
     * Returns a query that proxies send where they send writes. Pgpool-II heeds the comment, and others the FOR UPDATE,
     * which locks nothing here, because it does not reach into a WITH query.
     *
     * @param selection what follows the word SELECT
     */
    private static Sql onPrimary(Sql selection) {
        return Sql.of("/*NO LOAD BALANCE*/ WITH mandate_answer AS (SELECT ")
                .plus(selection)
                .plus(") SELECT * FROM mandate_answer FOR UPDATE");
    }

    private static Sql onPrimary(String selection, Object... parameters) {
        return onPrimary(Sql.of(selection, parameters));
    }

    @Override
    public @Nullable SessionMark markIf(FenceTable table, Sql condition) throws SQLException {
        // Both statements go in one request. At READ COMMITTED, the second statement takes its snapshot after the lock.
        Sql marking = Sql.of("version, pg_try_advisory_lock_shared(key), key, current_schema(),")
                .plus(" (pg_identify_object('pg_catalog.pg_class'::regclass, relation, 0)).identity")
                .plus(" FROM (SELECT version, tableoid AS relation, ")
                .plus(key(table, "tableoid", Sql.of(FenceVersion.stampOfRow())))
                .plus(" AS key FROM " + table.name() + " WHERE resource = ? AND ", table.resource())
                .plus(condition)
                .plus(" AND NOT pg_is_in_recovery() OFFSET 0) fence");
        List<Answer> answers = onPrimary(marking)
                .plus("; ")
                .plus(rereading(table))
                .rowsOfAll(table.connection(), PostgresMarks::answer);
        SessionMark mark = answers.isEmpty() ? null : answers.get(0).mark();
        if (mark == null) {
            return null;
        }
        List<Answer> later = answers.subList(1, answers.size());
        if (later.stream().noneMatch(Answer::isFresh) && table.connection().getAutoCommit()) {
            later = rereading(table).rows(table.connection(), Sql.UNTIMED, PostgresMarks::answer);
        }
        if (later.stream().anyMatch(row -> row.version() == mark.version())) {
            return mark;
        }
        unmark(table.connection(), mark);
        return null;
    }

    /**
     * Returns the second statement of {@code markIf}. It has the columns of the first, because with
     * {@code prepareThreshold=-1} the driver describes only one statement of a request.
     */
    private static Sql rereading(FenceTable table) {
        return onPrimary(
                "version, " + READS_COMMITTED + ", NULL::bigint, NULL::name, NULL::text FROM " + table.name()
                        + " WHERE resource = ?",
                table.resource());
    }

    private static Answer answer(ResultSet row) throws SQLException {
        long version = row.getLong(1);
        if (row.getString(3) == null) {
            return new Answer(null, version, row.getBoolean(2));
        }
        requireLocked(row.getBoolean(2), row.getString(3));
        return new Answer(new SessionMark(row.getString(3), row.getString(5), version, schema(row, 4)), version, false);
    }

    @Override
    public @Nullable SessionMark markInTransactionIf(FenceTable table, Sql condition) throws SQLException {
        Connection connection = table.connection();
        if (connection.getAutoCommit() || !isTrue(connection, READS_COMMITTED)) {
            return null;
        }
        Savepoint before = connection.setSavepoint();
        SessionMark mark = null;
        try {
            mark = markIf(table, condition);
        } catch (SQLException failure) {
            if (!SqlFailures.isNotAllowed(failure)) {
                throw failure;
            }
        }
        // The rollback keeps the advisory lock, and releases the lock on the table.
        Savepoints.rollBack(connection, before);
        connection.releaseSavepoint(before);
        return mark;
    }

    @Override
    public SessionMark copy(Connection connection, SessionMark other) throws SQLException {
        return onPrimary("pg_try_advisory_lock_shared(?), current_schema()", Long.parseLong(other.key()))
                .rows(connection, Sql.UNTIMED, row -> {
                    requireLocked(row.getBoolean(1), other.key());
                    return new SessionMark(other.key(), other.table(), other.version(), schema(row, 2));
                })
                .get(0);
    }

    private static void requireLocked(boolean isLocked, String key) throws SQLException {
        if (!isLocked) {
            throw new SQLException("another session has the advisory lock " + key + " exclusively: release it");
        }
    }

    @Override
    public Removal unmark(Connection connection, SessionMark mark) throws SQLException {
        return onPrimary("pg_advisory_unlock_shared(?), current_schema()", Long.parseLong(mark.key()))
                .rows(connection, Sql.UNTIMED, row -> new Removal(row.getBoolean(1), schema(row, 2)))
                .get(0);
    }

    /**
     * Sets the session's default isolation level, and returns the previous level. It uses SQL instead of the driver's
     * methods, because Pgpool-II could send the driver's query to a standby, whose isolation level differs.
     */
    @Override
    public String replaceIsolation(Connection connection, String level) throws SQLException {
        return replaceSetting(connection, "default_transaction_isolation", level);
    }

    @Override
    public Optional<Boolean> replaceReadOnly(Connection connection, boolean isReadOnly) throws SQLException {
        return Optional.of(replaceSetting(connection, "default_transaction_read_only", isReadOnly ? "on" : "off")
                .equals("on"));
    }

    @Override
    public Optional<Boolean> forbidWritesOfTransaction(Connection connection) throws SQLException {
        Sql.of("SET TRANSACTION READ ONLY").write(connection, Sql.UNTIMED);
        return replaceReadOnly(connection, true);
    }

    private static String replaceSetting(Connection connection, String name, String value) throws SQLException {
        return text(
                connection,
                onPrimary(
                        "was, set_config(?, ?, false) FROM (SELECT current_setting(?) AS was OFFSET 0) setting",
                        name,
                        value,
                        name));
    }

    @Override
    public boolean mayOwnTables(Connection connection) throws SQLException {
        return isTrue(
                connection,
                "EXISTS (SELECT FROM pg_catalog.pg_class WHERE relkind IN ('r', 'p', 'v', 'f')"
                        + " AND relnamespace <> 'pg_catalog'::regnamespace AND relpersistence <> 't'"
                        + " AND (has_any_column_privilege(oid, 'INSERT, UPDATE')"
                        + " OR has_table_privilege(oid, 'DELETE')))");
    }

    @Override
    public boolean writesButCannotCreate(Connection connection) throws SQLException {
        return mayOwnTables(connection)
                && !isTrue(connection, "coalesce(has_schema_privilege(current_schema(), 'CREATE'), false)");
    }

    @Override
    public String identity(Connection connection) throws SQLException {
        return MySqlSession.url(connection)
                + text(connection, onPrimary("concat_ws(' ', current_user, current_schemas(false))"));
    }

    @Override
    public List<Long> holders(FenceTable table, long stamp) throws SQLException {
        return onPrimary(Sql.of("pid").plus(locks(table, stamp)))
                .rows(table.connection(), table.timeout(), row -> row.getLong(1));
    }

    /**
     * Terminates the sessions whose marks have this stamp. One statement both finds and terminates them, so that no
     * session can return to its pool in between if this process pauses.
     */
    @Override
    public Optional<String> end(FenceTable table, long stamp) throws SQLException {
        Connection connection = table.connection();
        // Detecting Pgpool-II needs a savepoint, and therefore a transaction.
        connection.setAutoCommit(false);
        PostgresServer.Route route =
                PostgresServer.of(connection, table.timeout()).route();
        connection.setAutoCommit(true);
        if (route == PostgresServer.Route.UNKNOWN) {
            return Optional.of(PostgresServer.ROUTE_UNKNOWN);
        }
        if (route == PostgresServer.Route.FAILS_OVER
                || table.of(PostgresServer.PGPOOL_ROW).read("") != null) {
            return Optional.of("sessions come through Pgpool-II, which mistakes an ended session for a shutdown; set"
                    + " idle_in_transaction_session_timeout and idle_session_timeout, or connect directly and delete"
                    + " the row '" + PostgresServer.PGPOOL_ROW + "' of " + table.name());
        }
        String refusal = terminate(table, locks(table, stamp));
        if (refusal == null) {
            return Optional.empty();
        }
        // One session that must not be ended fails the statement, so end those of this login apart.
        var _ = terminate(
                table,
                locks(table, stamp)
                        .plus(" AND pid IN (SELECT pid FROM pg_catalog.pg_stat_activity")
                        .plus(" WHERE usename = session_user)"));
        return Optional.of(refusal + "; GRANT pg_signal_backend to this role, or let all instances log in as one role;"
                + " only a superuser can end a superuser's session");
    }

    /** Terminates the sessions of these locks. Returns null on success, and otherwise the server's refusal. */
    private static @Nullable String terminate(FenceTable table, Sql locks) throws SQLException {
        String refusal = null;
        for (String termination : PostgresServer.TERMINATIONS) {
            try {
                var _ = onPrimary(Sql.of(termination).plus(locks))
                        .rows(table.connection(), table.timeout(), row -> row.getBoolean(1));
                return null;
            } catch (SQLException failure) {
                if (!SqlFailures.isNotAllowed(failure)) {
                    throw failure;
                }
                refusal = SqlFailures.summary(failure);
            }
        }
        return refusal;
    }

    private static Sql locks(FenceTable table, long stamp) {
        return Sql.of(" FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND objsubid = 1")
                .plus(" AND pid <> pg_backend_pid()")
                .plus(" AND database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())")
                .plus(" AND ((classid::bigint << 32) | objid::bigint) = (SELECT ")
                .plus(key(table, "relation", Sql.of("?", stamp)))
                .plus(" FROM (SELECT ?::text::regclass::oid AS relation) fence)", table.name());
    }

    private static Sql key(FenceTable table, String relation, Sql stamp) {
        return Sql.of("(?::bigint # (" + relation + "::bigint << 16) # (", hashOf(table))
                .plus(stamp)
                .plus(")::bigint)");
    }

    private static long hashOf(FenceTable table) {
        return ByteBuffer.wrap(Eviction.hash(table.resource())).getLong();
    }

    /** A transaction has a lock on its fence's table, and the number of a mark contains that table's OID. */
    @Override
    public List<String> otherHomes(FenceTable table) throws SQLException {
        return onPrimary(Sql.of("nspname FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid"
                                + " = relnamespace")
                        .plus(" WHERE relname = ? AND c.oid <> to_regclass(?)", FenceTable.NAME, table.name())
                        .plus(" AND c.oid::bigint IN (SELECT coalesce(relation::bigint,")
                        .plus(" (((classid::bigint << 32) | objid::bigint) # ?::bigint) >> 16)", hashOf(table))
                        .plus(" FROM pg_catalog.pg_locks WHERE pid <> pg_backend_pid())"))
                .rows(table.connection(), table.timeout(), row -> row.getString(1));
    }

    @Override
    public @Nullable String home(Connection connection) throws SQLException {
        return onPrimary(
                        "coalesce((SELECT nspname FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n"
                                + " ON n.oid = relnamespace WHERE c.oid = to_regclass(?)), current_schema())",
                        FenceTable.NAME)
                .rows(connection, Sql.UNTIMED, row -> row.getString(1))
                .get(0);
    }

    @Override
    public boolean isReplica(Connection connection) throws SQLException {
        // Read the value that the session had at login (reset_val), because the driver may have changed the current
        // value for a read-only transaction.
        return isTrue(
                connection,
                "pg_is_in_recovery() OR (SELECT reset_val = 'on' FROM pg_catalog.pg_settings"
                        + " WHERE name = 'default_transaction_read_only')");
    }

    @Override
    public Optional<String> flaw(Connection connection) throws SQLException {
        if (!PostgresServer.isPostgres(connection, Sql.UNTIMED)) {
            return Optional.of("it speaks PostgreSQL's protocol, but is another product");
        }
        if (isTrue(
                connection,
                "EXISTS (SELECT FROM pg_catalog.pg_extension WHERE extname IN ('bdr', 'pgactive', 'spock'))")) {
            return Optional.of("it has an extension for several primaries, which do not see each other's sessions");
        }
        return isTrue(
                        connection,
                        "has_table_privilege('pg_catalog.pg_locks', 'SELECT')"
                                + " AND has_function_privilege('pg_lock_status()', 'EXECUTE')"
                                + " AND has_function_privilege('pg_try_advisory_lock_shared(bigint)', 'EXECUTE')")
                ? Optional.empty()
                : Optional.of("its role may not read pg_locks, or not call pg_try_advisory_lock_shared");
    }

    @Override
    public Optional<Long> sessionId(Connection connection) throws SQLException {
        return Optional.of(onPrimary("pg_backend_pid()").number(connection));
    }

    /**
     * Tests whether the idle connection hears the other's notification, which only its own session can deliver. A
     * second look follows a request, so that neither a slow machine nor a proxy that reads only on demand is refused.
     */
    @Override
    public boolean keepsSessionWhileIdle(Connection idle, Connection other) throws SQLException {
        String channel = "mandate_" + UUID.randomUUID().toString().replace("-", "");
        Sql.of("LISTEN " + channel).write(idle, Sql.UNTIMED);
        Sql.of("NOTIFY " + channel).write(other, Sql.UNTIMED);
        Boolean hasHeard = DriverInternals.hears(idle, channel, HEARING_MAX);
        Sql.of("UNLISTEN " + channel).write(idle, Sql.UNTIMED);
        return !Objects.equals(hasHeard, false)
                || Objects.equals(DriverInternals.hears(idle, channel, Duration.ZERO), true);
    }

    private static String text(Connection connection, Sql query) throws SQLException {
        return query.rows(connection, Sql.UNTIMED, row -> row.getString(1)).get(0);
    }

    private static boolean isTrue(Connection connection, String condition) throws SQLException {
        return onPrimary(condition)
                .rows(connection, Sql.UNTIMED, row -> row.getBoolean(1))
                .get(0);
    }

    private static String schema(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }
}

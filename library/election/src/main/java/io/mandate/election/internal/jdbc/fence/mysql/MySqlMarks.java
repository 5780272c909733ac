package io.mandate.election.internal.jdbc.fence.mysql;

import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.fence.SessionMark;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Marks a session of MySQL or MariaDB with a named lock. Such a lock is exclusive, and no user without privileges can
 * list named locks. So a fence has {@value #SLOTS} names for each stamp, of which a session takes any free one, and a
 * successor checks all of the names. The names belong to the whole server, and therefore contain a hash of the database
 * too.
 */
public final class MySqlMarks implements SessionMarks {
    /** The limit of sessions that one term can have marked in a database at a time. Pools are far smaller. */
    private static final int SLOTS = 1_024;

    /** The end of a query that proxies are to send to the primary, where the marks are. It locks nothing by itself. */
    private static final String ON_PRIMARY = " FOR UPDATE";

    private static final int ROOT_OF_SLOTS = 32;

    private static final String DIGITS = IntStream.range(0, ROOT_OF_SLOTS)
            .mapToObj(digit -> "SELECT " + digit + " AS digit")
            .collect(Collectors.joining(" UNION ALL ", "(", ")"));

    private record Taken(SessionMark mark, boolean isLocked) {}

    private record Held(String name, long session) {}

    private record Sighting(long session, long server, BigDecimal seconds) {}

    /**
     * Tests the condition and takes a free named lock in one statement. The shared lock on the row lasts for the
     * statement, so no successor can come between the read and the mark.
     */
    @Override
    public @Nullable SessionMark markIf(FenceTable table, Sql condition) throws SQLException {
        for (long shift = 0; shift < SLOTS; shift++) {
            Sql name = name(table, Sql.of(FenceVersion.stampOfRow()), slot(shift));
            // The read is a subquery, so that the statement can end with FOR UPDATE, and still run in a read-only
            // session.
            Optional<Taken> taken = Sql.of("SELECT (SELECT CONCAT_WS(' ', COALESCE(GET_LOCK(")
                    .plus(name)
                    .plus(", 0), 0), version, ")
                    .plus(name)
                    .plus(") FROM " + table.name() + " WHERE resource = ? AND ", table.resource())
                    .plus(condition)
                    // Mark only on the primary: a driver may move the connection from a replica to the primary, which
                    // would leave the mark behind.
                    .plus(" AND " + MySqlSession.IS_WRITABLE + " LOCK IN SHARE MODE), DATABASE()" + ON_PRIMARY)
                    .rows(table.connection(), Sql.UNTIMED, row -> taken(table, row))
                    .get(0);
            if (taken.isEmpty() || taken.get().isLocked()) {
                return taken.map(Taken::mark).orElse(null);
            }
        }
        throw noFreeSlot();
    }

    private static Optional<Taken> taken(FenceTable table, ResultSet row) throws SQLException {
        String found = row.getString(1);
        if (found == null) {
            return Optional.empty();
        }
        String[] lockedVersionAndName = found.split(" ", 3);
        String database = database(row, 2);
        String qualified = table.name().equals(FenceTable.NAME)
                ? "`" + database.replace("`", "``") + "`." + FenceTable.NAME
                : table.name();
        SessionMark mark =
                new SessionMark(lockedVersionAndName[2], qualified, Long.parseLong(lockedVersionAndName[1]), database);
        return Optional.of(new Taken(mark, lockedVersionAndName[0].equals("1")));
    }

    @Override
    public SessionMark copy(Connection connection, SessionMark other) throws SQLException {
        String prefix = other.key().substring(0, other.key().lastIndexOf(' ') + 1);
        for (int slot = 0; slot < SLOTS; slot++) {
            String name = prefix + slot;
            Taken taken = Sql.of("SELECT GET_LOCK(?, 0), DATABASE()" + ON_PRIMARY, name)
                    .rows(
                            connection,
                            Sql.UNTIMED,
                            row -> new Taken(
                                    new SessionMark(name, other.table(), other.version(), database(row, 2)),
                                    row.getInt(1) == 1))
                    .get(0);
            if (taken.isLocked()) {
                return taken.mark();
            }
        }
        throw noFreeSlot();
    }

    private static SQLException noFreeSlot() {
        return new SQLException("the session-guarded jobs of one leader already use " + SLOTS
                + " connections of this database, which is the limit: close some, or make the pool smaller");
    }

    @Override
    public Removal unmark(Connection connection, SessionMark mark) throws SQLException {
        return Sql.of("SELECT RELEASE_LOCK(?), DATABASE()" + ON_PRIMARY, mark.key())
                .rows(connection, Sql.UNTIMED, row -> new Removal(row.getInt(1) == 1, database(row, 2)))
                .get(0);
    }

    @Override
    public boolean unmarksInTransaction() {
        return false;
    }

    @Override
    public Optional<Boolean> replaceReadOnly(Connection connection, boolean isReadOnly) throws SQLException {
        // Use SHOW, because MySQL has only the first name of the variable, and older versions of MariaDB the second.
        boolean was = Sql.of("SHOW VARIABLES WHERE Variable_name IN ('transaction_read_only', 'tx_read_only')")
                .rows(connection, Sql.UNTIMED, row -> row.getString(2))
                .contains("ON");
        // Connector/J refuses executeUpdate on a read-only connection, whatever the statement is.
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION TRANSACTION READ " + (isReadOnly ? "ONLY" : "WRITE"));
        }
        return Optional.of(was);
    }

    /**
     * Ends the transaction, whose mode MySQL cannot change. It is one that the session has come with, as from a pool
     * that does not roll back what an earlier borrower has read.
     */
    @Override
    public Optional<Boolean> forbidWritesOfTransaction(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            return Optional.empty();
        }
        connection.commit();
        return replaceReadOnly(connection, true);
    }

    /** These views lack the privileges of roles, so only a login that has its privileges itself is recognized. */
    @Override
    public boolean writesButCannotCreate(Connection connection) throws SQLException {
        String own = " WHERE grantee = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')";
        List<String> granted = Sql.of("SELECT privilege_type FROM information_schema.user_privileges" + own)
                .plus(" UNION SELECT privilege_type FROM information_schema.schema_privileges" + own)
                .plus(" AND DATABASE() LIKE table_schema")
                .rows(connection, Sql.UNTIMED, row -> row.getString(1));
        return granted.contains("INSERT") && !granted.contains("CREATE");
    }

    @Override
    public String identity(Connection connection) throws SQLException {
        return MySqlSession.url(connection)
                + Sql.of("SELECT CONCAT_WS(' ', CURRENT_USER(), DATABASE())" + ON_PRIMARY)
                        .rows(connection, Sql.UNTIMED, row -> row.getString(1));
    }

    @Override
    public List<String> otherHomes(FenceTable table) throws SQLException {
        return Sql.of("SELECT table_schema FROM information_schema.tables WHERE table_name = ?", FenceTable.NAME)
                .plus(" AND NOT table_schema <=> DATABASE()")
                .rows(table.connection(), table.timeout(), row -> row.getString(1));
    }

    @Override
    public List<Long> holders(FenceTable table, long stamp) throws SQLException {
        return held(table, stamp).stream().map(Held::session).toList();
    }

    @Override
    public Optional<String> end(FenceTable table, long stamp) throws SQLException {
        Optional<String> obstacle = Optional.empty();
        for (Held lock : held(table, stamp)) {
            try {
                endHolder(table.connection(), lock.name());
            } catch (SQLException failure) {
                if (failure.getErrorCode() != MySqlKill.DENIED) {
                    throw failure;
                }
                obstacle = Optional.of(failure.getMessage() + "; " + MySqlKill.GRANT);
            }
        }
        return obstacle;
    }

    /**
     * Kills the session that holds a lock. The session may return to its pool at any time, so each KILL directly
     * follows a short query of this one lock.
     */
    private static void endHolder(Connection connection, String name) throws SQLException {
        for (long delay = MySqlKill.DELAY_MICROS_MIN; delay <= MySqlKill.DELAY_MICROS_MAX; delay *= 2) {
            Sighting seen = Sql.of("SELECT IS_USED_LOCK(?), @@server_id, " + MySqlKill.NOW + " FOR UPDATE", name)
                    .rows(
                            connection,
                            Sql.UNTIMED,
                            row -> new Sighting(row.getLong(1), row.getLong(2), row.getBigDecimal(3)))
                    .get(0);
            if (seen.session == 0 || MySqlKill.within(connection, seen.session, seen.server, seen.seconds, delay)) {
                return;
            }
        }
    }

    /**
     * Returns the named locks with this stamp that other sessions hold. The query has FOR UPDATE so that a proxy sends
     * it to the primary.
     */
    private static List<Held> held(FenceTable table, long stamp) throws SQLException {
        String prefix = Sql.of("SELECT ")
                .plus(name(table, Sql.of("?", stamp), Sql.of(Sql.EMPTY_ON_MYSQL)))
                .rows(table.connection(), Sql.UNTIMED, row -> row.getString(1))
                .get(0);
        String name = "CONCAT(?, high.digit * " + ROOT_OF_SLOTS + " + low.digit)";
        return Sql.of("SELECT " + name + ", IS_USED_LOCK(" + name + ")", prefix, prefix)
                .plus(" FROM " + DIGITS + " high, " + DIGITS + " low")
                .plus(" WHERE IS_USED_LOCK(" + name + ") <> CONNECTION_ID() FOR UPDATE", prefix)
                .rows(table.connection(), table.timeout(), row -> new Held(row.getString(1), row.getLong(2)))
                .stream()
                // Skip a lock that was released between the query's two calls of IS_USED_LOCK.
                .filter(lock -> lock.session > 0)
                .toList();
    }

    /** Returns an SQL expression for a lock's name, which may have at most 64 characters. */
    private static Sql name(FenceTable table, Sql stamp, Sql slot) {
        String prefix = table.name().substring(0, table.name().length() - FenceTable.NAME.length());
        Sql database = prefix.isEmpty()
                ? Sql.of("DATABASE()")
                : Sql.of("?", unquoted(prefix.substring(0, prefix.length() - 1)));
        return Sql.of(
                        "CONCAT('mandate ', ?, LEFT(SHA2(LOWER(CONVERT(",
                        HexFormat.of().formatHex(Eviction.hash(table.resource()), 0, 10))
                .plus(database)
                .plus(" USING utf8mb4)), 256), 20), ' ', ")
                .plus(stamp)
                .plus(", ' ', ")
                .plus(slot)
                .plus(")");
    }

    private static String unquoted(String identifier) {
        String quote = identifier.substring(0, 1);
        return identifier.substring(1, identifier.length() - 1).replace(quote + quote, quote);
    }

    /**
     * Returns an SQL expression for the slot to try: the connection id plus the shift, modulo the number of slots. A
     * pool's sessions have nearby ids, so the first try nearly always finds a free slot.
     */
    private static Sql slot(long shift) {
        return Sql.of("MOD(CONNECTION_ID() + " + shift + ", " + SLOTS + ")");
    }

    @Override
    public @Nullable String home(Connection connection) throws SQLException {
        return Sql.of("SELECT DATABASE()" + ON_PRIMARY)
                .rows(connection, Sql.UNTIMED, row -> row.getString(1))
                .get(0);
    }

    @Override
    public boolean isReplica(Connection connection) throws SQLException {
        // Check innodb_read_only too, because Aurora's replicas set only that variable and not read_only.
        return Sql.of("SELECT " + MySqlSession.IS_WRITABLE + " AND NOT @@innodb_read_only FOR UPDATE")
                        .number(connection)
                == 0;
    }

    @Override
    public Optional<String> flaw(Connection connection) throws SQLException {
        String version = String.valueOf(connection.getMetaData().getDatabaseProductVersion());
        if (List.of("vitess", "tidb").stream().anyMatch(version.toLowerCase(Locale.ROOT)::contains)) {
            return Optional.of("it is " + version + ", whose sessions are spread over several servers");
        }
        // Ask for the session's variables, which include the global ones: Percona's cluster has no global wsrep_on.
        List<String> settings = Sql.of("SHOW VARIABLES WHERE Variable_name IN ('wsrep_on', 'wsrep_provider',"
                        + " 'group_replication_single_primary_mode')")
                .rows(connection, Sql.UNTIMED, row -> row.getString(1) + "=" + row.getString(2));
        boolean isGalera = settings.contains("wsrep_on=ON") && !settings.contains("wsrep_provider=none");
        return isGalera || settings.contains("group_replication_single_primary_mode=OFF")
                ? Optional.of("it is one of several primaries (" + (isGalera ? "Galera" : "Group Replication")
                        + "), which do not see each other's sessions")
                : Optional.empty();
    }

    @Override
    public Optional<Long> sessionId(Connection connection) throws SQLException {
        return Optional.of(Sql.of("SELECT CONNECTION_ID() FOR UPDATE").number(connection));
    }

    private static String database(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }
}

package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the database product behind a connection, and selects the SQL and the {@link Safeguards} for it. It also
 * compares the server's durability settings with the {@link Replication} that the user has declared, and fails or warns
 * if commits could be lost. Thread-safe.
 */
final class Discovery {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    /**
     * The result of a check: the SQL and the safeguards to use with the database.
     *
     * @param settings the value of {@link RecordSql#settings} at the time of the check. The result stays valid while
     *     reads return the same value. It is empty if reads do not return the settings
     */
    record Found(RecordSql sql, Safeguards safeguards, String settings) {}

    private final JdbcOptions options;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    private volatile String table;
    /**
     * Finds the table that the application's pool uses. It is null if there is no such pool, or once the table is
     * known.
     */
    private volatile @Nullable TableOfPool ofPool;

    Discovery(JdbcOptions options, @Nullable TableOfPool ofPool) {
        this.options = options;
        this.table = options.table();
        this.ofPool = ofPool;
    }

    String table() {
        return table;
    }

    boolean isDeclaredSynchronous() {
        return options.replication() == Replication.SYNCHRONOUS;
    }

    /**
     * Examines the connection's database, and fails if it finds it unsafe for elections. Each request must still pass
     * the returned safeguards, which make further checks.
     */
    Found of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        Dialect dialect = Dialect.of(connection);
        TableOfPool finder = ofPool;
        if (finder != null) {
            settle(finder.find(connection, dialect));
        }
        if (dialect == Dialect.POSTGRESQL) {
            return PostgresSafeguards.discover(connection, this);
        }
        requireNoLoss(dialect, dialect == Dialect.COCKROACHDB ? "CockroachDB" : product);
        Safeguards safeguards = switch (dialect) {
            case MYSQL -> new MySqlSafeguards(this);
            case SQL_SERVER -> this::beginOnSqlServer;
            case ORACLE -> this::beginOnOracle;
            case COCKROACHDB -> this::beginOnCockroach;
            case SPANNER -> used -> beginOnSpanner(used, "");
            case SPANNER_POSTGRESQL -> used -> beginOnSpanner(used, "SPANNER.");
            case H2, POSTGRESQL -> any -> Safeguards.Session.PLAIN;
        };
        return new Found(new RecordSql(dialect, table(), dialect.role()), safeguards, "");
    }

    /** Records which table the store uses. Concurrent requests may each search for it, and the first result wins. */
    private synchronized void settle(String found) {
        if (ofPool != null) {
            table = found;
            ofPool = null;
        }
    }

    /**
     * Rejects a read-only SQL Server, and checks for delayed durability. A readable secondary refuses writes by itself,
     * but would answer reads with stale data.
     */
    private Safeguards.Session beginOnSqlServer(Connection connection) throws SQLException {
        String state = Queries.text(
                connection,
                "SELECT CONCAT(CAST(DATABASEPROPERTYEX(DB_NAME(), 'Updateability') AS NVARCHAR(20)), ' ',"
                        + " (SELECT delayed_durability FROM sys.databases WHERE name = DB_NAME()))");
        if (state.startsWith("READ_ONLY")) {
            throw UnsuitableServerException.standby(table(), " (Updateability is READ_ONLY)");
        }
        if (state.endsWith(" 2")) {
            losesCommits("DELAYED_DURABILITY is FORCED", "set it to ALLOWED or DISABLED");
        }
        return Safeguards.Session.PLAIN;
    }

    /**
     * Rejects any Oracle server but a primary. An Active Data Guard standby answers reads, and a snapshot standby even
     * accepts writes, which it later discards.
     */
    private Safeguards.Session beginOnOracle(Connection connection) throws SQLException {
        String role = Queries.text(connection, "SELECT SYS_CONTEXT('USERENV', 'DATABASE_ROLE') FROM dual");
        if (!role.equals("PRIMARY")) {
            throw UnsuitableServerException.standby(table(), " (DATABASE_ROLE is " + role + ")");
        }
        // Always require a barrier write (see CheckedTable), because other sessions can read a commit before its redo
        // is written, on this server or on a standby.
        return () -> true;
    }

    /**
     * Rejects follower reads, which are some seconds old, and read-only sessions, which may be on a standby cluster.
     */
    private Safeguards.Session beginOnCockroach(Connection connection) throws SQLException {
        List<String> settings = Queries.rows(
                        connection,
                        "SELECT current_setting('default_transaction_use_follower_reads'),"
                                + " current_setting('transaction_read_only')")
                .getFirst();
        requireSetting("default_transaction_use_follower_reads", settings.getFirst(), "off");
        if (settings.get(1).equals("on")) {
            throw UnsuitableServerException.standby(table(), " (transaction_read_only is on)");
        }
        return Safeguards.Session.PLAIN;
    }

    /**
     * Rejects stale reads and partitioned DML, which may run twice and reports only a lower bound of the changed rows.
     * Spanner's driver answers these queries itself, without a round trip.
     */
    private Safeguards.Session beginOnSpanner(Connection connection, String prefix) throws SQLException {
        String show = "SHOW VARIABLE " + prefix;
        requireSetting("read_only_staleness", Queries.text(connection, show + "READ_ONLY_STALENESS"), "STRONG");
        String mode = Queries.text(connection, show + "AUTOCOMMIT_DML_MODE");
        // Also accept the transactional mode that falls back to partitioned DML, because it does so only for statements
        // that change very many rows.
        requireSetting(
                "autocommit_dml_mode", mode.startsWith("TRANSACTIONAL") ? "TRANSACTIONAL" : mode, "TRANSACTIONAL");
        return Safeguards.Session.PLAIN;
    }

    private void requireSetting(String name, String value, String needed) throws UnsuitableServerException {
        if (!value.equals(needed)) {
            throw new UnsuitableServerException("the connection for table " + table() + " has " + name + " = " + value
                    + ", with which its answers may be out of date: give the store connections with " + needed);
        }
    }

    /**
     * Throws if the timeline that a query has returned marks a standby, and otherwise returns that timeline. Null
     * becomes an empty string, because Oracle returns null for an empty string.
     */
    static String requirePrimary(String table, @Nullable String timeline) throws UnsuitableServerException {
        if (RecordVersion.STANDBY.equals(timeline)) {
            throw UnsuitableServerException.standby(table, "");
        }
        return timeline == null ? "" : timeline;
    }

    /**
     * Rejects declared asynchronous replication on a database without timelines. It also warns once of undeclared
     * replication, if the dialect needs a declaration and its server cannot be asked.
     */
    void requireNoLoss(Dialect dialect, String product) {
        if (options.replication() == Replication.ASYNCHRONOUS) {
            throw new StoreException("a failover that loses commits is not noticed on " + product + ": a later leader"
                    + " could get the fencing token of an earlier one. Replicate synchronously, or use PostgreSQL");
        }
        if (options.replication() == Replication.UNDECLARED
                && dialect.needsDeclaredReplication()
                && dialect != Dialect.MYSQL
                && warned.add(product)) {
            LOG.warn(
                    "replication-undeclared table={} database=\"{}\" remedy=\"with one server, or if no failover"
                            + " loses commits, declare Replication.SYNCHRONOUS (Spring Boot:"
                            + " " + Replication.DECLARATION + "); otherwise fencing tokens may repeat\"",
                    LogText.word(table()),
                    LogText.escaped(product));
        }
    }

    /**
     * Handles a setting with which a crash loses commits: fails if synchronous replication is declared, and otherwise
     * warns.
     */
    void losesCommits(String setting, String remedy) {
        if (isDeclaredSynchronous()) {
            throw new StoreException("Replication.SYNCHRONOUS is declared for table " + table() + ", but " + setting
                    + ", so a crash loses commits and fencing tokens could repeat: " + remedy);
        }
        mayLoseCommits(setting, remedy);
    }

    /**
     * Warns once of a setting that may lose commits. Use it if the server cannot show whether commits are really lost.
     */
    void mayLoseCommits(String cause, String remedy) {
        if (warned.add(cause)) {
            LOG.warn(
                    "commits-may-be-lost table={} cause=\"{}\" consequence=\"fencing tokens may repeat\" remedy=\"{}\"",
                    LogText.word(table()),
                    LogText.escaped(cause),
                    remedy);
        }
    }

    /** Returns the exception for a table that can lose its rows in a crash or failover, such as an unlogged table. */
    StoreException volatileTable(String kind, String remedy) {
        return new StoreException("table " + table() + " is " + kind + ", so a crash or a failover can lose its rows"
                + " and fencing tokens could repeat: run " + remedy);
    }
}

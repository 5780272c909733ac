package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks that a PostgreSQL server is safe for elections, and builds the SQL expression that detects a standby, reads
 * the WAL timeline and sets {@code synchronous_commit}. That expression is embedded in each statement, so it applies to
 * the server that actually runs the statement, even behind a pooler, and leaves no state in the session.
 */
final class PostgresSafeguards {
    static final String TIMELINE = "substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)"
            + " || (SELECT system_identifier FROM pg_control_system())";

    /**
     * An expression for {@code synchronous_commit} that raises off to local, and keeps any other value. With off, a
     * crash could lose commits without starting a new timeline.
     */
    private static final String LOCAL_COMMIT =
            "coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'local')";

    /** An expression for {@code synchronous_commit} with which a commit waits for any synchronous standbys. */
    private static final String REPLICATED_COMMIT =
            "CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END";

    private static final String STANDBYS = "SELECT current_setting('synchronous_standby_names')";

    /** The settings that affect durability and can change without making a statement fail. */
    private static final String SETTINGS = "concat((SELECT relpersistence FROM pg_class WHERE oid = to_regclass(?)),"
            + " ' ', current_setting('fsync'), ' ', current_setting('synchronous_standby_names'))";

    private PostgresSafeguards() {}

    static Discovery.Found discover(Connection connection, Discovery discovery) throws SQLException {
        String table = discovery.table();
        String timeline = onPrimary(discovery.isDeclaredSynchronous() ? REPLICATED_COMMIT : LOCAL_COMMIT, TIMELINE);
        Safeguards safeguards = PostgresSafeguards::begin;
        // Read the settings before the checks, so that a change during the checks is noticed by a later read.
        String settings = ask(connection, "SELECT " + SETTINGS, table).orElse("");
        if (!evaluates(connection, table, timeline)) {
            settings = "";
            discovery.requireNoLoss(Dialect.POSTGRESQL, "PostgreSQL");
            timeline = onPrimary(REPLICATED_COMMIT, "''");
            if (!evaluates(connection, table, timeline)) {
                timeline = Dialect.POSTGRESQL.role();
            }
            safeguards = withoutTimeline(connection, discovery);
        }
        String persistence = ask(connection, "SELECT relpersistence FROM pg_class WHERE oid = to_regclass(?)", table)
                .orElse("");
        if (persistence.equals("u")) {
            throw discovery.volatileTable("UNLOGGED", "ALTER TABLE " + table + " SET LOGGED");
        }
        if (persistence.equals("t")) {
            throw discovery.volatileTable("TEMPORARY", "DROP TABLE " + table + ", and name a schema that lasts");
        }
        if (ask(connection, "SELECT current_setting('fsync')").equals(Optional.of("off"))) {
            // Only warn, because Amazon Aurora and Neon run with fsync off and keep commits durable in their storage.
            discovery.mayLoseCommits("fsync is off", "set fsync = on, unless the storage is durable without it");
        }
        return new Discovery.Found(
                new RecordSql(Dialect.POSTGRESQL, table, timeline, settings.isEmpty() ? "" : SETTINGS),
                safeguards,
                settings);
    }

    /** Whether the {@link #SETTINGS} that a read has returned show that no synchronous standbys are configured. */
    static boolean showsNoStandbys(String settings) {
        return settings.matches("\\w \\w+ ");
    }

    private static String onPrimary(String synchronousCommit, String value) {
        return "CASE WHEN pg_is_in_recovery() OR current_setting('transaction_read_only') = 'on' THEN 'standby'"
                + " WHEN set_config('synchronous_commit', " + synchronousCommit + ", true) <> 'off' THEN " + value
                + " END";
    }

    private static boolean evaluates(Connection connection, String table, String expression) throws SQLException {
        Optional<String> value = ask(connection, "SELECT " + expression);
        Discovery.requirePrimary(table, value.orElse(""));
        return value.isPresent();
    }

    /**
     * Returns the safeguards for a server with no readable timeline, where only synchronous standbys keep a failover
     * from repeating fencing tokens.
     */
    private static Safeguards withoutTimeline(Connection connection, Discovery discovery) throws SQLException {
        Optional<String> names = ask(connection, STANDBYS);
        if (names.isEmpty()) {
            return any -> Safeguards.Session.PLAIN;
        }
        if (names.get().isEmpty()
                && !ask(connection, "SELECT pid FROM pg_stat_replication")
                        .orElse("")
                        .isEmpty()) {
            discovery.mayLoseCommits(
                    "the server has standbys, and synchronous_standby_names is empty",
                    "name those that may be promoted, or let the user call pg_current_wal_lsn, pg_walfile_name and"
                            + " pg_control_system");
        }
        return PostgresSafeguards::begin;
    }

    /**
     * Returns a session that requires a barrier if the server has synchronous standbys. This applies even if the server
     * has timelines, because a failover could still lose a job's claim.
     */
    private static Safeguards.Session begin(Connection connection) {
        return () -> !Queries.text(connection, STANDBYS).isEmpty();
    }

    /**
     * Returns a query's first value, or empty if the server lacks the function or table, or denies this user access.
     */
    private static Optional<String> ask(Connection connection, String sql, String... parameters) throws SQLException {
        try {
            return Optional.of(Queries.text(connection, sql, parameters));
        } catch (SQLException failure) {
            if (SqlFailures.isMissingFunction(failure) || SqlFailures.isMissingTable(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }
}

package io.mandate.store.jdbc;

import java.time.Duration;

/**
 * Builds the SQL statements on the store's table for one database dialect. The first parameters of both the insert and
 * the update are the new version, the content, the summary and the record's name.
 *
 * @param table the table's name, as in {@link JdbcOptions#table}
 * @param timeline a SQL expression for the server's timeline (see {@link RecordVersion}), or an empty string. Except on
 *     MySQL, a write requires the timeline of the preceding read, and so has no effect after a failover
 * @param settings a SQL expression for server settings that each read also returns, with the table's name as its
 *     parameter; or an empty string
 */
record RecordSql(Dialect dialect, String table, String timeline, String settings) {
    RecordSql(Dialect dialect, String table, String timeline) {
        this(dialect, table, timeline, "");
    }

    /**
     * Whether the server is PostgreSQL with a readable timeline. It is false for a database that only speaks
     * PostgreSQL's protocol.
     */
    boolean isPostgresItself() {
        return timeline.contains(PostgresSafeguards.TIMELINE);
    }

    /**
     * Whether writes check the timeline. They never do on MySQL: with statement-based replication a replica would
     * evaluate the expression again, find itself read-only, and drop the write.
     */
    boolean writesNameTimeline() {
        return !timeline.isEmpty() && dialect != Dialect.MYSQL;
    }

    private String name() {
        return dialect.inSql(table);
    }

    /**
     * Returns the query for the timeline, name, version, content and any settings. If there is a timeline, the query
     * yields at least one row.
     */
    String select(int names) {
        String where = " name IN (?" + ", ?".repeat(names - 1) + ")";
        String more = settings.isEmpty() ? "" : ", " + settings;
        return timeline.isEmpty()
                ? "SELECT '', name, version, content FROM " + name() + " WHERE" + where
                : "SELECT timeline, name, version, content" + more + " FROM (SELECT " + timeline
                        + " AS timeline) server LEFT JOIN " + name() + " ON" + where;
    }

    /** Returns the query for the timeline and the record names that match a {@code LIKE} pattern, its parameter. */
    String selectNames() {
        return timeline.isEmpty()
                ? "SELECT '', name FROM " + name() + " WHERE name LIKE ?"
                : "SELECT timeline, name FROM (SELECT " + timeline + " AS timeline) server LEFT JOIN " + name()
                        + " ON name LIKE ?";
    }

    /** Returns the insert, which may also take the timeline. For an existing record, it does nothing or fails. */
    String insert(Duration limit) {
        String columns = "INSERT INTO " + name() + " (version, content, summary, name) ";
        return !writesNameTimeline()
                ? columns + "VALUES (?, ?, ?, ?)"
                : columns + "SELECT ?, ?, ?, ? FROM (SELECT 1 AS one) server WHERE " + timeline + " = ?"
                        + lockTimeout(limit) + " ON CONFLICT DO NOTHING";
    }

    /** Returns the update, which also takes the expected version and, if writes check it, the timeline. */
    String update(Duration limit) {
        return "UPDATE " + name() + " SET version = ?, content = ?, summary = ? WHERE name = ? AND version = ?"
                + (writesNameTimeline() ? " AND " + timeline + " = ?" : "")
                + lockTimeout(limit);
    }

    /**
     * Returns a clause that sets PostgreSQL's {@code lock_timeout}, so that the server itself ends a wait for a row
     * lock. JDBC's statement timeout is not enough: it sends a cancel request, which some proxies drop, and each retry
     * would then leave another session waiting. The setting ends with the statement's transaction.
     */
    private String lockTimeout(Duration limit) {
        // Set the timeout only if set_config is known to work, because a PostgreSQL-compatible server may lack it.
        return timeline.contains("set_config(")
                ? " AND set_config('lock_timeout', '" + seconds(limit) + "s', true) <> ''"
                : "";
    }

    /** Returns the clause that makes {@link #update} also require another record's name and version, as parameters. */
    String precondition() {
        return " AND EXISTS (SELECT 1 FROM " + name() + " witness WHERE witness.name = ? AND witness.version = ?)";
    }

    /** Returns the SQL that an administrator must run if the user may not create the table. */
    String setup(String user) {
        if (dialect.isSpanner()) {
            // Omit the GRANT, because Spanner's users get their rights from IAM roles.
            return dialect.tableDefinition(table);
        }
        return dialect.tableDefinition(table) + "; " + grant(user);
    }

    /** The statement that gives a user its rights on the table. */
    String grant(String user) {
        return "GRANT SELECT, INSERT, UPDATE ON " + name() + " TO " + user;
    }

    /**
     * Returns the timeout in seconds, rounded up so that a request times out before the database ends its statement.
     */
    static int seconds(Duration timeout) {
        return Math.toIntExact(timeout.plusMillis(999).toSeconds());
    }
}

package io.mandate.store.jdbc;

import java.time.Duration;

/**
 * The statements on the table of the records, as one kind of database understands them. The parameters of both writes
 * begin with the new version, content and summary, and the record's name.
 *
 * @param table as in {@link JdbcOptions#table}
 * @param timeline an expression for the timeline of the server; empty if there is none. A write names the timeline in
 *     which its writer has read, and so does nothing after a failover
 * @param settings an expression for what else a read asks of the server, with the table's name as its parameter; empty
 *     for nothing
 */
record RecordSql(Dialect dialect, String table, String timeline, String settings) {
    RecordSql(Dialect dialect, String table, String timeline) {
        this(dialect, table, timeline, "");
    }

    /** Whether it is PostgreSQL, and not only a database with its protocol. */
    boolean isPostgresItself() {
        return timeline.contains(PostgresSafeguards.TIMELINE);
    }

    /**
     * Never on MySQL: with statement-based replication a replica would evaluate the expression again, find itself
     * read-only, and drop the write.
     */
    boolean writesNameTimeline() {
        return !timeline.isEmpty() && dialect != Dialect.MYSQL;
    }

    private String name() {
        return dialect.inSql(table);
    }

    /** Returns timeline, name, version, content and any settings; at least one row if there is a timeline. */
    String select(int names) {
        String where = " name IN (?" + ", ?".repeat(names - 1) + ")";
        String more = settings.isEmpty() ? "" : ", " + settings;
        return timeline.isEmpty()
                ? "SELECT '', name, version, content FROM " + name() + " WHERE" + where
                : "SELECT timeline, name, version, content" + more + " FROM (SELECT " + timeline
                        + " AS timeline) server LEFT JOIN " + name() + " ON" + where;
    }

    /** Also has the timeline as a parameter. Does nothing if there is such a record, or fails with a duplicate key. */
    String insert(Duration limit) {
        String columns = "INSERT INTO " + name() + " (version, content, summary, name) ";
        return !writesNameTimeline()
                ? columns + "VALUES (?, ?, ?, ?)"
                : columns + "SELECT ?, ?, ?, ? FROM (SELECT 1 AS one) server WHERE " + timeline + " = ?"
                        + lockTimeout(limit) + " ON CONFLICT DO NOTHING";
    }

    /** Also has the expected version and the timeline as parameters. */
    String update(Duration limit) {
        return "UPDATE " + name() + " SET version = ?, content = ?, summary = ? WHERE name = ? AND version = ?"
                + (writesNameTimeline() ? " AND " + timeline + " = ?" : "")
                + lockTimeout(limit);
    }

    /**
     * Makes PostgreSQL end a wait for a row by itself. The timeout of a statement is a cancel request, which some
     * proxies drop, and each retry would then leave another session waiting. The setting ends with the statement's
     * transaction.
     */
    private String lockTimeout(Duration limit) {
        // A server that only has PostgreSQL's protocol may lack the function.
        return timeline.contains("set_config(")
                ? " AND set_config('lock_timeout', '" + seconds(limit) + "s', true) <> ''"
                : "";
    }

    /** What is added to {@link #update}, with the name and the version of the witness as parameters. */
    String witness() {
        return " AND EXISTS (SELECT 1 FROM " + name() + " witness WHERE witness.name = ? AND witness.version = ?)";
    }

    /** What an administrator has to run if the user may not create the table. */
    String setup(String user) {
        if (dialect.isSpanner()) {
            // Its users have roles of IAM.
            return dialect.tableDefinition(table);
        }
        return dialect.tableDefinition(table) + "; " + grant(user);
    }

    /** The statement that gives a user its rights on the table. */
    String grant(String user) {
        return "GRANT SELECT, INSERT, UPDATE ON " + name() + " TO " + user;
    }

    /** Rounded up, so that a request is overdue before the database ends its statement. */
    static int seconds(Duration timeout) {
        return Math.toIntExact(timeout.plusMillis(999).toSeconds());
    }
}

package io.mandate.store.jdbc;

import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link JdbcStore}. Instances are immutable: start with {@link #DEFAULT}, and derive copies with
 * methods such as {@link #table(String)}.
 *
 * @param table the table's name as written in SQL, optionally with its schema, such as {@code ops.mandate}. Double
 *     quotes delimit an identifier as in standard SQL, even on MySQL
 * @param replication whether a database failover can lose commits
 * @param timeout the timeout of one request, from 50 ms to 60 s; the default is 1 s
 * @param notifications the data source on which the store listens for changes, or null to poll only; see
 *     {@link #notifications(DataSource)}
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record JdbcOptions(
        String table,
        Replication replication,
        Duration timeout,
        @Nullable DataSource notifications,
        boolean timeoutFollowsTtl) {
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(50);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    /**
     * Matches one identifier: a plain word, or a double-quoted text without control characters and without the quote
     * characters of other databases.
     */
    private static final String NAME =
            "(?:[\\p{L}_][\\p{L}\\p{N}_$#]{0,127}|\"(?:[^\"`\\[\\]\\p{Cntrl}]|\"\"){1,128}\")";

    /** Matches a table name of up to three parts, because some databases allow catalog, schema and table. */
    private static final Pattern TABLE = Pattern.compile(NAME + "(?:\\." + NAME + "){0,2}");

    /**
     * The default options: the table {@code mandate} in the connection's schema, undeclared replication, no
     * notifications, and a request timeout of 1 s or a third of the TTL, whichever is longer.
     */
    public static final JdbcOptions DEFAULT =
            new JdbcOptions("mandate", Replication.UNDECLARED, Duration.ofSeconds(1), null, true);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public JdbcOptions {
        if (!TABLE.matcher(table).matches()) {
            throw new IllegalArgumentException("'" + table + "' is no name of a table: write it as in SQL, such as"
                    + " ops.mandate or ops.\"Mandate\", with 1 to 3 parts of up to 128 characters");
        }
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a timeout of " + timeout + " is not between " + TIMEOUT_MIN + " and " + TIMEOUT_MAX);
        }
    }

    /** The parts of a table's name, without their quotes. */
    static List<String> partsOf(String table) {
        return Pattern.compile(NAME)
                .matcher(table)
                .results()
                .map(MatchResult::group)
                .map(part -> part.startsWith("\"")
                        ? part.substring(1, part.length() - 1).replace("\"\"", "\"")
                        : part)
                .toList();
    }

    /** Returns a copy that uses another table, whose name may include a schema. */
    public JdbcOptions table(String name) {
        return new JdbcOptions(name, replication, timeout, notifications, timeoutFollowsTtl);
    }

    /** Returns a copy that declares whether a database failover can lose commits. */
    public JdbcOptions replication(Replication declared) {
        return new JdbcOptions(table, declared, timeout, notifications, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public JdbcOptions timeout(Duration limit) {
        return new JdbcOptions(table, replication, limit, notifications, false);
    }

    /** Returns the same as {@link #timeout(Duration)}. The options of the other stores use this name. */
    public JdbcOptions withTimeout(Duration limit) {
        return timeout(limit);
    }

    /**
     * Returns a copy with which the store uses PostgreSQL's {@code LISTEN} in addition to polling, so that a successor
     * leads within half a second after the leader resigns. Set this option in all processes of an election.
     *
     * <p>While it is open, the store keeps one connection for listening, either borrowed from {@code direct} or
     * {@linkplain JdbcStore#on(DataSource, JdbcOptions) opened with the settings of that pool}. If {@code direct} is
     * the store's own data source and the store opens its own connections, it listens on the connection that it uses
     * for requests.
     *
     * @param direct a data source that does not go through PgBouncer in transaction mode, which loses notifications
     */
    public JdbcOptions notifications(DataSource direct) {
        return new JdbcOptions(table, replication, timeout, direct, timeoutFollowsTtl);
    }
}

package io.mandate.store.jdbc;

import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * How a store uses its database. Immutable.
 *
 * @param table its name in SQL, also with its schema: {@code ops.mandate}. Parts in double quotes mean what they mean
 *     in SQL, also on MySQL
 * @param replication whether a failover may lose commits
 * @param timeout after which a request fails; 50 ms to a minute, by default a second at least
 * @param notifications where to hear of changes, see {@link #notifications(DataSource)}; null for nowhere
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
 */
public record JdbcOptions(
        String table,
        Replication replication,
        Duration timeout,
        @Nullable DataSource notifications,
        boolean timeoutFollowsTtl) {
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(50);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    /** A word, or anything in double quotes but the quotes of other databases and control characters. */
    private static final String NAME =
            "(?:[\\p{L}_][\\p{L}\\p{N}_$#]{0,127}|\"(?:[^\"`\\[\\]\\p{Cntrl}]|\"\"){1,128}\")";

    /** Catalog, schema and table on some databases. */
    private static final Pattern TABLE = Pattern.compile(NAME + "(?:\\." + NAME + "){0,2}");

    /** The table {@code mandate} in the schema of the connection, and a second for a request. */
    public static final JdbcOptions DEFAULT =
            new JdbcOptions("mandate", Replication.UNDECLARED, Duration.ofSeconds(1), null, true);

    /** Checks the bounds. */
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

    /** With a fixed timeout. */
    public JdbcOptions(String table, Replication replication, Duration timeout, @Nullable DataSource notifications) {
        this(table, replication, timeout, notifications, false);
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

    /** With another table. */
    public JdbcOptions table(String name) {
        return new JdbcOptions(name, replication, timeout, notifications, timeoutFollowsTtl);
    }

    /** With a declaration of what a failover may lose. */
    public JdbcOptions replication(Replication declared) {
        return new JdbcOptions(table, declared, timeout, notifications, timeoutFollowsTtl);
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public JdbcOptions timeout(Duration limit) {
        return new JdbcOptions(table, replication, limit, notifications, false);
    }

    /** The same as {@link #timeout(Duration)}, under the name that it has in the options of the other stores. */
    public JdbcOptions withTimeout(Duration limit) {
        return timeout(limit);
    }

    /**
     * On PostgreSQL: hears of changes at once, by {@code LISTEN}, and not only by polling; so a successor leads within
     * milliseconds after a leader has resigned. All processes of an election should have this option.
     *
     * @param direct must not lead through PgBouncer in transaction mode, which loses notifications. One connection of
     *     it, or {@linkplain JdbcStore#on(DataSource, JdbcOptions) like its own}, is kept while the store is open. If
     *     the store logs in beside this very pool, it listens on the connection of its requests
     */
    public JdbcOptions notifications(DataSource direct) {
        return new JdbcOptions(table, replication, timeout, direct, timeoutFollowsTtl);
    }
}

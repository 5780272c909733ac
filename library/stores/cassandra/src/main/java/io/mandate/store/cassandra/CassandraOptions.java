package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * The settings of a {@link CassandraStore}. Instances are immutable: start with {@link #of}, and derive copies with the
 * {@code with} methods.
 *
 * @param keyspace the keyspace that contains the table {@code mandate}, of 1 to 48 letters, digits and underscores. The
 *     name is case-sensitive, and must be written as in {@code system_schema.keyspaces}
 * @param perDatacenter whether each data center has its own elections; see {@link #withLeaderPerDatacenter()}
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record CassandraOptions(String keyspace, boolean perDatacenter, Duration timeout, boolean timeoutFollowsTtl) {
    /** The default request timeout, 2 s, which is longer than Cassandra's own retries of a contended write. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    private static final Pattern KEYSPACE = Pattern.compile("[A-Za-z0-9_]{1,48}");
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public CassandraOptions {
        if (!KEYSPACE.matcher(keyspace).matches()) {
            throw new IllegalArgumentException("'" + keyspace
                    + "' is no name of a keyspace: choose 1 to 48 letters, digits and underscores, such as app");
        }
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for Cassandra is not between "
                    + TIMEOUT_MIN + " and " + TIMEOUT_MAX + ": choose another one");
        }
    }

    /** Returns the default options for a keyspace, with which an election has one leader in the whole cluster. */
    public static CassandraOptions of(String keyspace) {
        return new CassandraOptions(keyspace, false, TIMEOUT_DEFAULT, true);
    }

    /**
     * Returns a copy with which each data center elects its own leader. Requests then wait for a majority of the local
     * replicas ({@code LOCAL_SERIAL}) instead of a majority across all data centers ({@code SERIAL}). Each data center
     * uses its own record names, so its elections are independent of those in other data centers.
     */
    public CassandraOptions withLeaderPerDatacenter() {
        return new CassandraOptions(keyspace, true, timeout, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public CassandraOptions withTimeout(Duration limit) {
        return new CassandraOptions(keyspace, perDatacenter, limit, false);
    }

    /** The name of the store in messages. */
    String store() {
        return "Cassandra keyspace " + keyspace;
    }

    /** Returns the keyspace's name for use in CQL, quoted if necessary. */
    String keyspaceCql() {
        return CqlIdentifier.fromInternal(keyspace).asCql(true);
    }

    /** Returns the table's name for use in CQL, qualified with its keyspace. */
    String tableCql() {
        return keyspaceCql() + ".mandate";
    }
}

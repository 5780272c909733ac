package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * How a store uses its cluster.
 *
 * @param keyspace where the table {@code mandate} is: 1 to 48 letters, digits and underscores, in upper and lower case
 *     as {@code system_schema.keyspaces} has them
 * @param perDatacenter whether each data center has elections of its own, see {@link #withLeaderPerDatacenter()}
 * @param timeout after which a request fails; 100 ms to 60 s
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
 */
public record CassandraOptions(String keyspace, boolean perDatacenter, Duration timeout, boolean timeoutFollowsTtl) {
    /** Longer than what Cassandra does by itself for a write that others contend with. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    private static final Pattern KEYSPACE = Pattern.compile("[A-Za-z0-9_]{1,48}");
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /** Checks the bounds. */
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

    /** With a fixed timeout. */
    public CassandraOptions(String keyspace, boolean perDatacenter, Duration timeout) {
        this(keyspace, perDatacenter, timeout, false);
    }

    /** With the defaults: one leader in the whole cluster. */
    public static CassandraOptions of(String keyspace) {
        return new CassandraOptions(keyspace, false, TIMEOUT_DEFAULT, true);
    }

    /**
     * With one leader for each data center: requests wait for a majority of the replicas there ({@code LOCAL_SERIAL}),
     * and not for other data centers ({@code SERIAL}). The records of each data center have names of their own, so its
     * elections never meet those of another.
     */
    public CassandraOptions withLeaderPerDatacenter() {
        return new CassandraOptions(keyspace, true, timeout, timeoutFollowsTtl);
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public CassandraOptions withTimeout(Duration limit) {
        return new CassandraOptions(keyspace, perDatacenter, limit, false);
    }

    /** The name of the store in messages. */
    String store() {
        return "Cassandra keyspace " + keyspace;
    }

    /** The keyspace in CQL. */
    String keyspaceCql() {
        return CqlIdentifier.fromInternal(keyspace).asCql(true);
    }

    /** The table in CQL. */
    String tableCql() {
        return keyspaceCql() + ".mandate";
    }
}

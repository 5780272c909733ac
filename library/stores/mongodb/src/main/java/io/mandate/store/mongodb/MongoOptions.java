package io.mandate.store.mongodb;

import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Where a store keeps its records.
 *
 * @param database 1 to 63 characters that MongoDB allows in its name; not {@code local}, {@code config} or
 *     {@code admin}
 * @param collection 1 to 120 letters, digits, dots, hyphens and underscores; created by the first write
 * @param timeout after which a request fails; 100 ms to 60 s
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
 */
public record MongoOptions(String database, String collection, Duration timeout, boolean timeoutFollowsTtl) {
    /** The collection of {@link #of}. */
    public static final String COLLECTION_DEFAULT = "mandate";

    /** Each request, also a read, waits for the journals of a majority. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    private static final Pattern COLLECTION = Pattern.compile("(?!system\\.)\\w[\\w.-]{0,119}");
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /** Checks the bounds. */
    public MongoOptions {
        Majority.requireDatabase(database);
        if (!COLLECTION.matcher(collection).matches()) {
            throw new IllegalArgumentException("'" + collection + "' is no name for the collection of a store: choose 1"
                    + " to 120 letters, digits, dots, hyphens and underscores, such as " + COLLECTION_DEFAULT);
        }
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for MongoDB is not between " + TIMEOUT_MIN
                    + " and " + TIMEOUT_MAX + ": choose another one");
        }
    }

    /** With a fixed timeout. */
    public MongoOptions(String database, String collection, Duration timeout) {
        this(database, collection, timeout, false);
    }

    /** With the defaults. */
    public static MongoOptions of(String database) {
        return new MongoOptions(database, COLLECTION_DEFAULT, TIMEOUT_DEFAULT, true);
    }

    /** With another collection. */
    public MongoOptions withCollection(String name) {
        return new MongoOptions(database, name, timeout, timeoutFollowsTtl);
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public MongoOptions withTimeout(Duration limit) {
        return new MongoOptions(database, collection, limit, false);
    }

    /** The name of the store in messages. */
    String store() {
        return "MongoDB collection " + database + "." + collection;
    }
}
